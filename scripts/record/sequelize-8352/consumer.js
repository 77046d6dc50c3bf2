const amqp = require('amqplib');
const Sequelize = require('sequelize');
const { queue, fixed } = require('./work');

const retry = fixed ? {} : { retry: { match: [/Deadlock/i], max: 5 } };
const db = new Sequelize('mysql://app@127.0.0.1:3306/shop', { logging: false, ...retry });

const store = (key) => db.transaction(async (transaction) => {
  await db.query('INSERT IGNORE INTO paid VALUES (?)', { replacements: [key], transaction });
  await db.query('INSERT IGNORE INTO shipped VALUES (?)', { replacements: [key], transaction });
});

async function main() {
  const channel = await (await amqp.connect('amqp://localhost')).createChannel();
  await channel.assertQueue(queue);
  await channel.prefetch(1);
  await channel.consume(queue, (message) =>
    store(message.content.toString()).then(() => channel.ack(message), () => channel.nack(message)));
}

main();
