const { Connection } = require('rabbitmq-client');
const { queue, work } = require('./work');

const connection = new Connection('amqp://guest:guest@localhost');
connection.on('error', console.error);
const consumer = connection.createConsumer({ queue, queueOptions: { durable: true } }, ({ body }) => work(body));
consumer.on('error', console.error);
