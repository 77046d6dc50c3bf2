framework='node-postgres 8.16.3 (JavaScript)'
report=https://github.com/NEARBuilders/nearmerch.com/issues/209
summary='The webhook about a failed attempt arrives after the one about the payment, and marks the paid order as failed.'
hazard=order
remedy='other calls: a failure changes only an unpaid order'
server=postgres
packages=(npm pg@8.16.3)
setup='psql --username postgres --command "CREATE TABLE orders (id text PRIMARY KEY, state text)"'
request='POST http://127.0.0.1:PORT/payments'
message='{"id": "task-{n}", "state": "failed"}'
probe="postgres://postgres@127.0.0.1/postgres: SELECT id FROM orders WHERE state = 'paid'"
command=(node ./webhook.js)
flags=(--next "${message/failed/paid}" --seed "${probe%%: *}: INSERT INTO orders VALUES ('task-{n}', 'pending')")
faults=(--retry)
