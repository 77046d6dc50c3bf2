const amqplib = require('amqplib');
const { queue, work } = require('./work');

const logErrors = (emitter) => emitter.on('error', console.error).on('handler-error', console.error);

async function main() {
  const connection = logErrors(await amqplib.connect('amqp://localhost'));
  const channel = logErrors(await connection.createChannel());
  await channel.assertQueue(queue);
  await channel.consume(queue, (message) => {
    if (!message) return;
    work(message.content);
    channel.ack(message);
  });
}

main();
