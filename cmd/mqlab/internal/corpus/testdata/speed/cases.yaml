# Ordinary programs of the kinds that can make a test slow. scripts/bench.sh times them.
prepare: |
  queue() { rabbitmq --queue orders --message "$ORDER" "$@"; }
cases:
  readme-example:
    why: The marker is committed before the payment, so the redelivery is skipped.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'consumer.py:19'}
    quick: true
    run: |
      cp "$TESTDATA/../../../../../docs/examples/shop/consumer.py" .
      mqlab test --broker "$BROKER" --message '{"id": "order-{n}", "amount": 100}' -- python consumer.py
  retry-mails-whole-batch-fixed:
    why: The retry leaves out those who have their mail, and each mail has an idempotency key.
    source: https://status.launchnotes.com/incidents/01J364YWJ9TXQVSV95FG1MSDE0/write-up
    truth: {verdict: SAFE}
    run: |
      need node
      export PG=postgres://postgres@127.0.0.1:5432/postgres RPORT=6379 MAIL=http://localhost:$HTTP_PORT
      mqlab test --assume malformed --server redis --server postgres --setup 'psql -q "$PG" -f roundup.sql' \
        --mock "localhost:$HTTP_PORT" --send 'node roundup.js week-{n}' -- node roundup.js
  daily-sales-fixed:
    why: The marker and the totals are one transaction. An error of the database ends the program.
    truth: {verdict: SAFE, conditions: [poison]}
    run: |
      start_mariadb
      mariadb --no-defaults -h127.0.0.1 -P"$DB_PORT" shop <daily_sales.sql
      mqlab test --broker "kafka=$BROKER" \
        --message '{"event_id": "evt-{n}", "shop_id": 7, "total": "24.99", "paid_at": "2026-12-28T14:03:11Z"}' -- python daily_sales.py
  mongo-atomic-credit:
    why: One update checks the order and adds its points, and the receipt is an upsert. The hazard poison does not cover MongoDB.
    truth: {verdict: SAFE}
    run: |
      mkdir data
      at_exit 'rm -r data'
      serve "$DB_PORT" mongod --bind_ip 127.0.0.1 --port "$DB_PORT" --nounixsocket --dbpath data
      queue -- python loyalty.py
  node-periodic-job:
    why: The insert is idempotent. Every three seconds, a job counts the rows anew. Any error ends the program.
    truth: {verdict: SAFE, conditions: [poison]}
    run: need node; start_postgres; queue -- node reservations.js
  spring-plain-jar:
    why: The insert is idempotent. Spring requeues a message that always fails.
    truth: {verdict: SAFE, conditions: [poison]}
    run: |
      need listener
      start_postgres
      queue --header content-type=application/json -- java -jar "$TOOLS/listener/target/listener-1.jar"
  java-kafka-plain:
    why: The insert is idempotent, and the offsets follow it. Any error ends the program.
    truth: {verdict: SAFE, conditions: [poison]}
    run: |
      compile Seats.java
      start_postgres
      kafka --topic orders --group seats --message "$ORDER" -- java Seats
  flask-webhook:
    why: The insert is idempotent, and a failed request gets a 500, so its caller retries.
    truth: {verdict: SAFE}
    run: |
      start_postgres
      mqlab test --retry --request "POST http://127.0.0.1:$HTTP_PORT/orders" --message "$ORDER" -- python seat_hook.py
  asyncio-redis-count:
    why: One script sets the marker and raises the count. Any error ends the program, but a cancelled consumer waits for ever.
    truth: {verdict: SAFE, conditions: [broker]}
    run: queue --server redis -- python seat_count.py
