// The settings and the idempotent handler of every Node consumer.
const fs = require('fs');

exports.queue = process.env.QUEUE;
exports.fixed = process.env.VARIANT === 'fixed';
exports.work = (key) => {
  const line = `${key}\n`;
  if (!fs.readFileSync('done.txt', 'utf8').includes(line)) fs.appendFileSync('done.txt', line);
};
