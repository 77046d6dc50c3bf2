framework='NestJS 11.2.12 (JavaScript)'
report=https://github.com/nestjs/nest/pull/5597
summary='By default, the client publishes transient messages, which a restart of RabbitMQ removes.'
hazard=broker
remedy='configuration: `persistent: true`'
broker=rabbitmq
packages=(npm @nestjs/{common,core,microservices}@11.2.12 amqp-connection-manager@5.0.0 amqplib@2.4.4 reflect-metadata@0.2.2 rxjs@7.8.2)
request='POST http://127.0.0.1:PORT/tasks'
command=(node ./producer.js)
faults=(--retry --strict=broker)
