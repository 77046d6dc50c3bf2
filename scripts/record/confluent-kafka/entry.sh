framework='confluent-kafka 2.16.2 (Python)'
guide=https://github.com/confluentinc/confluent-kafka-python#basic-consumer-example
surprise='By default, a timer commits every message that `poll` has returned, finished or not. A crash between that commit and the end of the work loses the message.'
broker=kafka
packages=(pip confluent-kafka==2.16.2)
command=(python3 ./consumer.py)
