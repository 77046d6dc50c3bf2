// Stores each order, and lets a job of its own ship it.
const fs = require("fs");
const http = require("http");
const { Queue, Worker } = require("bullmq");

const connection = { host: "127.0.0.1", port: 6379 };
const defaultJobOptions = { attempts: 20, backoff: 10000, removeOnComplete: true };
const queue = new Queue("shipments", { connection, defaultJobOptions }).on("error", console.error);

function ship({ data: { order } }) {
  if (process.env.BUG) fs.appendFileSync("shipped.txt", `${order}\n`);
  else fs.writeFileSync(`done/${order}`, "");
}

new Worker("shipments", async (job) => ship(job), { connection }).on("error", console.error);
http
  .createServer(async (request, response) => {
    const added = queue.add("ship", { order: request.url.slice(1) });
    response.statusCode = await added.then(() => 200, () => 500);
    response.end();
  })
  .listen(process.env.HTTP_PORT, "127.0.0.1");
