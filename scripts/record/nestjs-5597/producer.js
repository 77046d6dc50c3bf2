// Stores the body of each request, and emits an event for it.
require('reflect-metadata');
const { createServer } = require('http');
const { text } = require('stream/consumers');
const { ClientRMQ } = require('@nestjs/microservices/client/client-rmq');
const { lastValueFrom } = require('rxjs');
const { queue, fixed, work } = require('./work');

const options = { urls: ['amqp://localhost'], queue, queueOptions: { durable: true } };
if (fixed) options.persistent = true;
const client = new ClientRMQ(options);

createServer(async (request, response) => {
  try {
    const key = await text(request);
    work(key);
    await lastValueFrom(client.emit('task', key));
  } catch (error) {
    console.error(error);
    response.statusCode = 500;
  }
  response.end();
}).listen(process.env.PORT, '127.0.0.1');
