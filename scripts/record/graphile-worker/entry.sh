framework='Graphile Worker 0.17.3'
product='The command-line worker runs an idempotent task.'
server=postgres
packages=(npm graphile-worker@0.17.3)
variables=(DATABASE_URL=postgres://postgres@127.0.0.1:5432/postgres)
before=(install -D -m 644 ./touch.js tasks/touch.js)
setup='node ./node_modules/.bin/graphile-worker --schema-only'
send="psql --username postgres --command \"SELECT graphile_worker.add_job('touch', json_build_object('key', 'task-{n}'))\""
command=(node ./node_modules/.bin/graphile-worker)
