const { Kafka } = require('kafkajs');
const { queue, fixed, work } = require('./work');

async function main() {
  const consumer = new Kafka({ brokers: ['localhost:9092'] }).consumer({ groupId: queue, maxWaitTimeInMs: 200 });
  await consumer.connect();
  await consumer.subscribe({ topic: queue, fromBeginning: fixed });
  await consumer.run({ eachMessage: async ({ message }) => work(message.value) });
}

main();
