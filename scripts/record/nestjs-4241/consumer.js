require('reflect-metadata');
const { Controller, Module } = require('@nestjs/common');
const { NestFactory } = require('@nestjs/core');
const { EventPattern, Transport } = require('@nestjs/microservices');
const { queue, work } = require('./work');

class Tasks {
  handle(payload) {
    work(payload.value ?? payload); // version 8 passes the whole record
  }
}
class App {}

EventPattern(queue)(Tasks.prototype, 'handle', { value: Tasks.prototype.handle });
Controller()(Tasks);
Module({ controllers: [Tasks] })(App);

const options = {
  client: { brokers: ['localhost:9092'] },
  consumer: { groupId: queue.slice(0, -1), maxWaitTimeInMs: 200 },
  postfixId: queue.slice(-1), // completes the group's name; version 8 replaces an empty postfix with "-server"
  subscribe: { fromBeginning: true },
};
NestFactory.createMicroservice(App, { transport: Transport.KAFKA, options }).then((app) => app.listen());
