// Runs the worker. With an argument, creates the queue or adds a job.
const { appendFile } = require('fs/promises');
const { SQS } = require('@aws-sdk/client-sqs');
const { Consumer } = require('sqs-consumer');
const { fixed } = require('./work');

async function handleMessage(message) {
  await appendFile('done.txt', `${message.Body}\n`); // not idempotent
  return message;
}

async function main(key) {
  const sqs = new SQS({ region: 'us-east-1' });
  if (key === 'create') return sqs.createQueue({ QueueName: 'tasks' });
  const { QueueUrl } = await sqs.getQueueUrl({ QueueName: 'tasks' });
  if (key) return sqs.sendMessage({ QueueUrl, MessageBody: key });
  const options = { sqs, queueUrl: QueueUrl, handleMessage, visibilityTimeout: 60 };
  if (fixed) options.heartbeatInterval = 20;
  const consumer = Consumer.create(options);
  consumer.on('error', console.error);
  process.on('SIGTERM', () => consumer.stop({ abort: true }));
  consumer.start();
}

main(process.argv[2]);
