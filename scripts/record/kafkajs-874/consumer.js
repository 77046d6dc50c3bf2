const { appendFile } = require('fs/promises');
const { Kafka } = require('kafkajs');
const { queue } = require('./work');

async function main() {
  const consumer = new Kafka({ brokers: ['localhost:9092'] }).consumer({ groupId: queue, maxWaitTimeInMs: 200 });
  process.once('SIGTERM', () => consumer.disconnect().then(() => process.exit()));
  await consumer.connect();
  await consumer.subscribe({ topic: queue, fromBeginning: true });
  await consumer.run({ eachMessage: ({ message }) => appendFile('done.txt', `${message.value}\n`) }); // not idempotent
}

main();
