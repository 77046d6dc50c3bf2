const { Connection } = require('rabbitmq-client');
const { queue, work } = require('./work');

const connection = new Connection('amqp://guest:guest@localhost');
connection.on('error', console.error);
const options = {
  queue,
  queueOptions: { durable: true },
  qos: { prefetchCount: 2 },
  exchanges: [{ exchange: queue, type: 'topic' }],
  queueBindings: [{ exchange: queue, routingKey: 'tasks.*' }],
};
const consumer = connection.createConsumer(options, async ({ body }) => work(body));
consumer.on('error', console.error);
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => consumer.close().then(() => connection.close()));
