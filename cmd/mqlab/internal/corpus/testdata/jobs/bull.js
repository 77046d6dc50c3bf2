// A BullMQ worker that appends a line for each job. "bull.js ORDER" adds a job.
const { Queue, Worker } = require("bullmq");
const fs = require("fs/promises");

const connection = { host: "127.0.0.1", port: Number(process.env.REDIS_PORT) };
const order = process.argv[2];

if (order) {
  const queue = new Queue("payments", { connection });
  queue.add("pay", { order }).then(() => queue.close());
} else {
  new Worker("payments", (job) => fs.appendFile("ledger.txt", `${job.data.order}\n`), { connection });
}
