framework='KafkaJS 2.2.4 (JavaScript)'
guide=https://github.com/tulios/kafkajs#readme
broker=kafka
packages=(npm kafkajs@2.2.4)
command=(node ./consumer.js)
