framework='rabbitmq-client 5.0.8 (JavaScript)'
guide=https://github.com/cody-greene/node-rabbitmq-client#quick-start
broker=rabbitmq
packages=(npm rabbitmq-client@5.0.8)
command=(node ./consumer.js)
