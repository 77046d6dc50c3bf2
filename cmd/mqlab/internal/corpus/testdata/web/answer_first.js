// A webhook that answers without awaiting its work.
const fs = require("fs/promises");
const http = require("http");

http.createServer(async (request, response) => {
  const { id } = JSON.parse(Buffer.concat(await request.toArray()));
  fs.writeFile(`done/${id}`, "");
  response.end("ok");
}).listen(Number(process.env.HTTP_PORT), "127.0.0.1");
