framework='kafka-python 3.0.13 (Python)'
guide=https://github.com/dpkp/kafka-python#kafkaconsumer
surprise='By default, a group without a commit starts at the end of the topic (`auto_offset_reset`). A restart before the first commit therefore skips the unfinished messages.'
broker=kafka
packages=(pip kafka-python==3.0.13)
command=(python3 ./consumer.py)
