require('reflect-metadata');
const { ServerRMQ } = require('@nestjs/microservices/server/server-rmq');
const { queue, work } = require('./work');

async function handle(key, context) {
  work(key);
  context?.getChannelRef().ack(context.getArgByIndex(0)); // 6.8.5 passes no context
}

const options = { urls: ['amqp://localhost'], queue, queueOptions: { durable: true }, noAck: false };
const server = new ServerRMQ(options);
server.addHandler('task', handle, true); // as @EventPattern('task') does
server.listen(() => {});
