framework='pika 1.5.2 (Python)'
guide=https://github.com/pika/pika#readme
surprise='The example has no connection recovery, which the README covers in a later section. After a connection cut the main thread keeps waiting, and the messages stay in the queue.'
broker=rabbitmq
packages=(pip pika==1.5.2)
command=(python3 ./consumer.py)
