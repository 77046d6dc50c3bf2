framework='confluent-kafka 2.16.2 (Python)'
report=https://github.com/confluentinc/librdkafka/issues/1122
summary='A timer commits a message that is still being handled, as documented.'
hazard=crash
remedy='configuration: `enable.auto.commit=false`, with a commit after the work'
broker=kafka
packages=(pip confluent-kafka==2.16.2)
command=(python3 ./consumer.py)
