const { BrokerAsPromised, withDefaultConfig } = require('rascal');
const { queue, work } = require('./work');

async function main() {
  const vhost = { connection: { url: 'amqp://localhost' }, queues: [queue], subscriptions: { tasks: { queue } } };
  const broker = await BrokerAsPromised.create(withDefaultConfig({ vhosts: { '/': vhost } }));
  broker.on('error', console.error);
  const subscription = await broker.subscribe('tasks');
  subscription.on('error', console.error).on('message', (message, content, ack) => {
    work(message.content);
    ack();
  });
}

main();
