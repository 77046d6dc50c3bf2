// Runs the worker, or adds a job if there is an argument.
const { appendFile } = require('fs/promises');
const { Queue, Worker } = require('bullmq');
const { fixed } = require('./work');

const options = { connection: { host: '127.0.0.1', port: 6379 } };
const key = process.argv[2];
if (key) {
  const queue = new Queue('tasks', options);
  queue.add('work', { key }, fixed ? { jobId: key } : {}).then(() => queue.close());
} else {
  const worker = new Worker('tasks', (job) => appendFile('done.txt', `${job.data.key}\n`), options); // not idempotent
  worker.on('error', console.error);
  process.on('SIGTERM', () => worker.close());
}
