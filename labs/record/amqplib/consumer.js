const amqplib = require('amqplib');
const { queue, work } = require('./work');

async function main() {
  const connection = await amqplib.connect('amqp://localhost');
  const channel = await connection.createChannel();
  await channel.assertQueue(queue);
  await channel.consume(queue, (message) => {
    work(message.content);
    channel.ack(message);
  });
}

main();
