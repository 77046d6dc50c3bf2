const { Kafka, KafkaJSNonRetriableError } = require('kafkajs');
const { queue, fixed, work } = require('./work');

async function eachBatch({ batch }) {
  try {
    for (const message of batch.messages) work(message.value);
  } catch (error) {
    throw new KafkaJSNonRetriableError(error); // as in the report; a plain error is retried without a restart
  }
}

async function main() {
  const consumer = new Kafka({ brokers: ['localhost:9092'] }).consumer({ groupId: queue, maxWaitTimeInMs: 200 });
  consumer.on(consumer.events.CRASH, () => process.exit(1));
  await consumer.connect();
  await consumer.subscribe({ topic: queue, fromBeginning: fixed });
  await consumer.run({ eachBatch });
}

main();
