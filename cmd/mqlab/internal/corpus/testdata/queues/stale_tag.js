// Reconnects by itself, and acknowledges on whichever channel is current. A job takes a second.
const amqp = require("amqplib");
const fs = require("fs/promises");
const { setTimeout: sleep } = require("timers/promises");

let current;
const log = (error) => console.error(error.message);

async function handle(message) {
  await sleep(1000);
  await fs.writeFile(`done/${JSON.parse(message.content).id}`, "");
  try {
    current.ack(message);
  } catch (error) {
    log(error);
  }
}

async function connect() {
  try {
    const connection = await amqp.connect(process.env.AMQP);
    connection.on("error", log).on("close", () => setTimeout(connect, 200));
    const channel = await connection.createChannel();
    channel.on("error", log);
    await channel.assertQueue("orders", { durable: true });
    await channel.prefetch(10);
    current = channel;
    await channel.consume("orders", handle);
  } catch (error) {
    log(error);
    setTimeout(connect, 200);
  }
}

connect();
