framework='rabbitmq-client 5.0.8 (JavaScript)'
broker=rabbitmq
packages=(npm rabbitmq-client@5.0.8)
command=(node ./consumer.js)
