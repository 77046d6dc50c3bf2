framework='KafkaJS 2.2.4 (JavaScript)'
report=https://github.com/tulios/kafkajs/issues/18
summary='By default, leaving `eachBatch` at shutdown commits the whole batch.'
hazard=shutdown
remedy='configuration: `eachBatchAutoResolve: false`'
broker=kafka
packages=(npm kafkajs@2.2.4)
command=(node ./consumer.js)
