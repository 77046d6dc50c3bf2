// Charges each order at a payment provider. A refused order is dropped, and any other failure is retried.
const amqp = require("amqplib");
const http = require("http");
const { setTimeout: sleep } = require("timers/promises");

const { AMQP, BUG, PSP_PORT } = process.env;

function charge(order) {
  const signal = BUG === "no-timeout" ? undefined : AbortSignal.timeout(30_000);
  const options = { method: "POST", headers: { "Idempotency-Key": order }, signal };
  return new Promise((resolve) => {
    http
      .request(`http://127.0.0.1:${PSP_PORT}/charges`, options, (answer) => resolve(answer.resume().statusCode))
      .on("error", () => resolve(503))
      .end(order);
  });
}

async function main() {
  const connection = await amqp.connect(AMQP);
  connection.on("close", () => process.exit(1));
  const channel = await connection.createChannel();
  await channel.assertQueue("orders", { durable: true });
  await channel.prefetch(1);
  await channel.consume("orders", async (message) => {
    if (message === null) { // the broker has cancelled the consumer
      if (BUG !== "ignores-cancel") process.exit(1);
    } else if ((await charge(message.content.toString())) < 500) {
      channel.ack(message);
    } else {
      await sleep(200);
      channel.nack(message);
    }
  });
}

main();
