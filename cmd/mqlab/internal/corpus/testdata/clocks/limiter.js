// Sends each contact to a CRM, with a rate limit and without a timeout. "limiter.js ID" adds a job.
const http = require('http');
const { Queue, Worker } = require('bullmq');

const connection = { host: '127.0.0.1', port: +process.env.REDIS_PORT };
const sync = ({ data }) => new Promise((resolve, reject) => {
  http.request(`http://127.0.0.1:${process.env.PSP_PORT}/contacts/${data.id}`, { method: 'PUT' }, (answer) => {
    answer.resume();
    answer.statusCode < 300 ? resolve() : reject(new Error(`status ${answer.statusCode}`));
  }).on('error', reject).end(JSON.stringify(data));
});

if (process.argv[2]) {
  const queue = new Queue('contacts', { connection });
  queue.add('sync', { id: process.argv[2] }, { attempts: 5, backoff: 1000 }).then(() => queue.close());
} else {
  const worker = new Worker('contacts', sync, { connection, concurrency: 5, limiter: { max: 10, duration: 1000 } });
  worker.on('error', (error) => console.error(error.message));
}
