const amqp = require('amqplib'), { right, work } = require('./done');

(async () => {
  const channel = await (await amqp.connect('amqp://localhost')).createChannel();
  await channel.assertQueue('tasks', { durable: true });
  channel.prefetch(1);
  // The tutorial begins with noAck: the broker forgets a message on delivery.
  channel.consume('tasks', m => { work(m.content.toString()); if (right) channel.ack(m); }, { noAck: !right });
})();
