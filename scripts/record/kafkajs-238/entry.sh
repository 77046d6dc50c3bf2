framework='KafkaJS 2.2.4 (JavaScript)'
report=https://github.com/tulios/kafkajs/issues/238
summary='If `eachBatch` throws before the first commit of a group, the restarted consumer skips the batch.'
remedy='configuration: `fromBeginning: true`'
broker=kafka
packages=(npm kafkajs@2.2.4)
command=(node ./consumer.js)
faults=(--fail-writes)
