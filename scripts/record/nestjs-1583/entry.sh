framework='NestJS 11.2.12 (JavaScript)'
report=https://github.com/nestjs/nest/issues/1583
summary='By default, RabbitMQ messages count as acknowledged on delivery.'
remedy='configuration: `noAck: false`, with an ack after the work'
broker=rabbitmq
packages=(npm @nestjs/{common,core,microservices}@11.2.12 amqp-connection-manager@5.0.0 amqplib@2.4.4 reflect-metadata@0.2.2 rxjs@7.8.2)
command=(node ./consumer.js)
message='{"pattern": "task", "data": "task-{n}"}'
