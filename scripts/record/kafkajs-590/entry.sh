framework='KafkaJS 2.2.4 (JavaScript)'
report=https://github.com/tulios/kafkajs/issues/590
summary='By default, a restart before the first commit moves the group to the end of the topic again.'
hazard=crash
remedy='configuration: `fromBeginning: true`'
broker=kafka
packages=(npm kafkajs@2.2.4)
command=(node ./consumer.js)
