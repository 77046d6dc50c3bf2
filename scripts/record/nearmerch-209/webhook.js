const http = require('http');
const { json } = require('stream/consumers');
const { Pool } = require('pg');
const { fixed } = require('./work');

const pool = new Pool({ host: '127.0.0.1', user: 'postgres' }).on('error', console.error);
const update = `UPDATE orders SET state = $2 WHERE id = $1${fixed ? " AND state <> 'paid'" : ''}`;

http.createServer(async (request, response) => {
  try {
    const { id, state } = await json(request);
    await pool.query(update, [id, state]);
  } catch (error) {
    console.error(error);
    response.statusCode = 500;
  }
  response.end();
}).listen(process.env.PORT, '127.0.0.1');
