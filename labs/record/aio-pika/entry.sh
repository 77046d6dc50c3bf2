framework='aio-pika 10.2.1 (Python)'
broker=rabbitmq
packages=(pip aio-pika==10.2.1)
command=(python3 ./consumer.py)
