require('reflect-metadata');
const { AmqpConnection, MessageHandlerErrorBehavior } = require('@golevelup/nestjs-rabbitmq');
const { queue, fixed, work } = require('./work');

async function main() {
  const connection = new AmqpConnection({ uri: 'amqp://localhost', enableDirectReplyTo: false });
  await connection.init();
  const options = { queue, queueOptions: { durable: true } };
  if (fixed) options.errorBehavior = MessageHandlerErrorBehavior.NACK;
  await connection.createSubscriber(async ({ key }) => work(key), options, 'handle'); // as @RabbitSubscribe does
}

main();
