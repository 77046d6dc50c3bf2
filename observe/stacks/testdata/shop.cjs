// Each request names the line that mqlab must find for it.
const fs = require('fs');
const [port, file] = process.argv.slice(2);
const conn = require('net').connect(port, '127.0.0.1', async () => {
  conn.write('@direct');
  fs.appendFileSync(file, '@sync');
  await fs.promises.appendFile(file, '@promised');
  setTimeout(conn.write.bind(conn, '@handed', () => process.exit()));
});
