const { Effect, Schedule } = require('effect');
const { Pool } = require('pg');
const { fixed, work } = require('./work');

const pool = new Pool({ host: '127.0.0.1', user: 'postgres' }).on('error', console.error);
const everySecond = Schedule.spaced('1 second');
const poll = Effect.tryPromise(async () => {
  for (const { key } of (await pool.query('SELECT key FROM outbox')).rows) {
    work(key);
    await pool.query('DELETE FROM outbox WHERE key = $1', [key]);
  }
});

Effect.runFork(Effect.repeat(fixed ? Effect.retry(poll, everySecond) : poll, everySecond));
setInterval(() => {}, 60_000); // stands for the rest of the service
