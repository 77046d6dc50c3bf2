framework='pika 1.5.2 (Python)'
broker=rabbitmq
packages=(pip pika==1.5.2)
command=(python3 ./consumer.py)
