const { Kafka } = require('kafkajs');
const { queue, work } = require('./work');

async function main() {
  const consumer = new Kafka({ brokers: ['localhost:9092'] }).consumer({ groupId: queue });
  await consumer.connect();
  await consumer.subscribe({ topic: queue, fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => work(message.value) });
}

main().catch(console.error);
