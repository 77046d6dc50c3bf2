// Reserves a seat for each order. Every three seconds, a job updates the dashboard, and releases unpaid holds.
const amqp = require("amqplib");
const { Pool } = require("pg");

const db = new Pool({ connectionString: process.env.PG }).on("error", (error) => console.error(error.message));

async function housekeeping() {
  const { rows } = await db.query("SELECT count(*) AS reserved FROM reservations");
  await db.query("UPDATE dashboard SET reserved = $1, updated_at = now()", [rows[0].reserved]);
  await db.query("DELETE FROM holds WHERE expires_at < now()");
}

async function reserve(channel, message) {
  let order;
  try {
    order = JSON.parse(message.content);
  } catch {
    return channel.reject(message, false);
  }
  await db.query("INSERT INTO reservations (order_id) VALUES ($1) ON CONFLICT DO NOTHING", [order.id]);
  channel.ack(message);
}

async function main() {
  const connection = await amqp.connect(process.env.AMQP);
  connection.on("close", () => process.exit(1));
  const channel = await connection.createChannel();
  await channel.assertQueue("orders", { durable: true });
  await channel.prefetch(1);
  await channel.consume("orders", (message) => reserve(channel, message)); // a rejected promise ends the program
  setInterval(() => housekeeping().catch((error) => console.error(error.message)), 3000);
}

main();
