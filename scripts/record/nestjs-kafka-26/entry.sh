framework='KafkaJS 2.2.4 (JavaScript)'
report=https://github.com/rob3000/nestjs-kafka/issues/26
summary='The database refuses a message. When the retries run out, the consumer restarts and tries the same message again.'
hazard=poison
remedy='other calls: the handler keeps a refused message in a table'
broker=kafka
server=postgres
packages=(npm kafkajs@2.2.4 pg@8.16.3)
setup='psql --username postgres --command "CREATE TABLE done (key text PRIMARY KEY); CREATE TABLE refused (key text)"'
probe='postgres://postgres@127.0.0.1/postgres: SELECT key FROM done'
command=(node ./consumer.js)
faults=(--strict=poison --only 'always fails')
