const { setTimeout: sleep } = require('timers/promises');
const { Kafka } = require('kafkajs');
const { queue, fixed, work } = require('./work');

async function eachBatch({ batch, isRunning, resolveOffset }) {
  for (const { value, offset } of batch.messages) {
    if (!isRunning()) return;
    await sleep(20); // an asynchronous handler, during which Node can handle a signal
    work(value);
    resolveOffset(offset);
  }
}

async function main() {
  const consumer = new Kafka({ brokers: ['localhost:9092'] }).consumer({ groupId: queue, maxWaitTimeInMs: 200 });
  process.once('SIGTERM', () => consumer.disconnect().then(() => process.exit()));
  await consumer.connect();
  await consumer.subscribe({ topic: queue, fromBeginning: true });
  await consumer.run({ eachBatch, eachBatchAutoResolve: !fixed });
}

main();
