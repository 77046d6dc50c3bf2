framework='aiokafka 0.15.0 (Python)'
guide=https://github.com/aio-libs/aiokafka#aiokafkaconsumer
surprise='By default, a group without a commit starts at the end of the topic (`auto_offset_reset`). A restart before the first commit therefore skips the unfinished messages. After an error, `consumer.stop()` also commits the failed message.'
broker=kafka
packages=(pip aiokafka==0.15.0)
command=(python3 ./consumer.py)
