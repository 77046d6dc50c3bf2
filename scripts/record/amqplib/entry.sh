framework='amqplib 2.4.4 (JavaScript)'
guide=https://github.com/amqp-node/amqplib#promiseasync-api-example
broker=rabbitmq
packages=(npm amqplib@2.4.4)
command=(node ./consumer.js)
