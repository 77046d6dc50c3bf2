require('reflect-metadata');
const { ServerRMQ } = require('@nestjs/microservices/server/server-rmq');
const { queue, fixed, work } = require('./work');

async function handle(key, context) {
  if (!fixed) return work(key);
  try {
    work(key);
  } catch {
    return context.getChannelRef().nack(context.getMessage());
  }
  context.getChannelRef().ack(context.getMessage());
}

const options = { urls: ['amqp://localhost'], queue, queueOptions: { durable: true } };
if (fixed) options.noAck = false;
const server = new ServerRMQ(options);
server.addHandler('task', handle, true); // as @EventPattern('task') does
server.listen(() => {});
