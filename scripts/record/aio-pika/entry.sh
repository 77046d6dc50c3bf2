framework='aio-pika 10.2.1 (Python)'
guide=https://github.com/mosquito/aio-pika#readme
surprise='After an error, `message.process()` rejects the message without requeueing it, so the queue needs a dead-letter exchange. The example itself uses a temporary queue.'
broker=rabbitmq
packages=(pip aio-pika==10.2.1)
command=(python3 ./consumer.py)
