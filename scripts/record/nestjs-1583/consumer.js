require('reflect-metadata');
const { ServerRMQ } = require('@nestjs/microservices/server/server-rmq');
const { queue, fixed, work } = require('./work');

async function handle(key, context) {
  work(key);
  if (fixed) context.getChannelRef().ack(context.getMessage());
}

const options = { urls: ['amqp://localhost'], queue, queueOptions: { durable: true } };
if (fixed) options.noAck = false;
const server = new ServerRMQ(options);
server.addHandler('task', handle, true); // as @EventPattern('task') does
server.listen(() => {});
