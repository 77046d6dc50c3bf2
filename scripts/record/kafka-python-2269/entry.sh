framework='kafka-python 3.0.13 (Python)'
report=https://github.com/dpkp/kafka-python/issues/2269
summary='By default, a group that has never committed skips its uncommitted messages after a restart.'
hazard=crash
remedy='configuration: `auto_offset_reset="earliest"`'
broker=kafka
packages=(pip kafka-python==3.0.13)
command=(python3 ./consumer.py)
