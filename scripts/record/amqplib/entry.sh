framework='amqplib 2.4.4 (JavaScript)'
guide=https://github.com/amqp-node/amqplib#promiseasync-api-example
surprise='The example only logs an error of the handler. The message gets neither an ack nor a nack, and waits until its channel closes.'
broker=rabbitmq
packages=(npm amqplib@2.4.4)
command=(node ./consumer.js)
