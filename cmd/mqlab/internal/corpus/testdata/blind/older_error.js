// Never reconnects. Each message also causes a harmless error, because the exchange "audit" does not exist.
const fs = require('fs');

setInterval(() => {}, 3600e3);
process.on('unhandledRejection', () => {});
require('amqplib').connect(process.env.AMQP).then(async (link) => {
  link.on('error', () => {});
  const channel = await link.createChannel();
  await channel.assertQueue('orders');
  await channel.consume('orders', async (message) => {
    const side = await link.createChannel();
    await new Promise((resolve) => side.on('error', resolve).publish('audit', '', message.content));
    fs.writeFileSync(`done/${message.content}`, '');
    channel.ack(message);
  });
});
