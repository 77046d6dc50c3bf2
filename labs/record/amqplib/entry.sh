framework='amqplib 2.4.4 (JavaScript)'
broker=rabbitmq
packages=(npm amqplib@2.4.4)
command=(node ./consumer.js)
