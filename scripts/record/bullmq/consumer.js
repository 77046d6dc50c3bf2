// Runs the worker, or adds a job if there is an argument.
const fs = require('fs');
const { Queue, Worker } = require('bullmq');

const options = { connection: { host: '127.0.0.1', port: 6379 } };
const key = process.argv[2];
if (key) {
  const queue = new Queue('tasks', options);
  queue.add('work', { key }).then(() => queue.close());
} else {
  const worker = new Worker('tasks', async (job) => fs.writeFileSync(`done/${job.data.key}`, ''), options);
  worker.on('error', console.error);
  process.on('SIGTERM', () => worker.close());
}
