const { Kafka } = require('kafkajs');
const { Pool } = require('pg');
const { queue, fixed } = require('./work');

const pool = new Pool({ host: '127.0.0.1', user: 'postgres' });
const isDataError = (error) => error.code?.startsWith('22');

async function eachMessage({ message }) {
  const key = message.value.toString();
  try {
    await pool.query('INSERT INTO done VALUES ($1) ON CONFLICT DO NOTHING', [key]);
  } catch (error) {
    if (!fixed || !isDataError(error)) throw error;
    await pool.query('INSERT INTO refused VALUES ($1)', [key]);
  }
}

async function main() {
  const consumer = new Kafka({ brokers: ['localhost:9092'] }).consumer({ groupId: queue, maxWaitTimeInMs: 200 });
  await consumer.connect();
  await consumer.subscribe({ topic: queue, fromBeginning: true });
  await consumer.run({ eachMessage });
}

main();
