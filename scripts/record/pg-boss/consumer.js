// Runs the worker. With an argument, creates the queue or adds a job.
const fs = require('fs');
const PgBoss = require('pg-boss');

async function main(key) {
  const boss = new PgBoss('postgres://postgres@127.0.0.1:5432/postgres');
  boss.on('error', console.error);
  await boss.start();
  if (key) {
    await (key === 'create' ? boss.createQueue('tasks') : boss.send('tasks', { key }));
    process.exit();
  }
  process.on('SIGTERM', () => boss.stop());
  await boss.work('tasks', async ([job]) => fs.writeFileSync(`done/${job.data.key}`, ''));
}

main(process.argv[2]);
