# Prints the next message of a stream without an ack. With an argument, it first creates the stream and a message.
import json, socket, sys

server = socket.create_connection(("localhost", 4222)).makefile("rw", newline="")
server.write('CONNECT {"verbose": false, "headers": true}\r\nSUB inbox 1\r\n')


def request(subject, body):
    server.write(f"PUB {subject} inbox {len(body)}\r\n{body}\r\n")
    server.flush()
    while "MSG " not in (line := server.readline()):
        pass
    return server.read(int(line.split()[-1]) + 2).strip() if line.startswith("MSG") else "nothing"


if sys.argv[1:]:
    config = {"durable_name": "worker", "ack_policy": "explicit", "ack_wait": 3600 * 10**9}
    request("$JS.API.STREAM.CREATE.jobs", json.dumps({"name": "jobs"}))
    request("$JS.API.CONSUMER.DURABLE.CREATE.jobs.worker", json.dumps({"stream_name": "jobs", "config": config}))
    request("jobs", "order-1")
print(request("$JS.API.CONSUMER.MSG.NEXT.jobs.worker", '{"batch": 1, "no_wait": true}'))
