"""Each request names the line that mqlab must find for it."""

import asyncio
import socket
import sys


async def main() -> None:
    loop = asyncio.get_running_loop()
    await asyncio.gather(loop.sock_sendall(conn, b"@gathered"))
    await asyncio.wait([asyncio.create_task(loop.sock_sendall(conn, b"@waited"))])
    async with asyncio.TaskGroup() as group:  # @grouped
        group.create_task(loop.sock_sendall(conn, b"@" + b"grouped"))


conn = socket.create_connection(("127.0.0.1", int(sys.argv[1])))
conn.sendall(b"@direct")
with open(sys.argv[2], "wb", buffering=0) as file:
    file.write(b"@file")
asyncio.run(main())
