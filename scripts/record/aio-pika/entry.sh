framework='aio-pika 10.2.1 (Python)'
guide=https://github.com/mosquito/aio-pika#readme
broker=rabbitmq
packages=(pip aio-pika==10.2.1)
command=(python3 ./consumer.py)
