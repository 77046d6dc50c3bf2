# Programs that are hard to set up, or to reach with a message.
prepare: |
  mkdir done
  orders() { rabbitmq --queue orders --message "$ORDER" --fail-fast "$@"; }
  topology() { rabbitmq --message 'order-{n}' --fail-fast "${@:2}" -- python topologies.py "$1"; }
  charging() { orders --mock customers.test=customers.json --mock payments.test -- python ask_then_charge.py; }
cases:
  asks-then-charges-twice:
    why: A crash before the ack repeats the charge, which has no idempotency key.
    truth: {verdict: NOT SAFE, hazard: crash, cause: post-repeated, line: 'ask_then_charge.py:15'}
    run: BUG=no-key charging
  asks-then-charges-once:
    why: The charge has an idempotency key. A charge that is always refused ends the program.
    truth: {verdict: SAFE, conditions: [poison]}
    run: charging
  dials-own-port:
    why: The work is idempotent. The only refused connection goes to the program's own port, before it listens.
    truth: {verdict: SAFE}
    run: orders -- python own_port.py
  setup-declares-queues:
    why: A separate command declares the queues, at a fixed address. The work is idempotent, and its event is confirmed.
    truth: {verdict: SAFE}
    run: |
      AMQP=amqp://127.0.0.1:$DB_PORT
      mqlab test --broker "$BROKER" --env "AMQP=$AMQP" --setup 'python topologies.py declare' --message 'order-{n}' \
        -- python topologies.py tracking
  server-named-queue:
    why: The exclusive queue goes away with the process, and so do its messages.
    truth: {verdict: NOT SAFE, hazard: crash, cause: queue-deleted, line: none}
    run: topology server-named
  dispatch-by-routing-key:
    why: The routing key selects the handler, whose work is idempotent.
    truth: {verdict: SAFE}
    run: topology routing-key --queue orders --routing-key order.created
  exchange-of-another-service:
    why: The work is idempotent, and its event is confirmed. Another service declares the exchange.
    truth: {verdict: SAFE}
    run: topology tracking --queue orders --create tracking
  delayed-exchange:
    why: The work is idempotent. The program declares an exchange of the plugin for delayed messages.
    truth: {verdict: SAFE}
    run: topology delayed --queue orders
  rocketmq-one-tag:
    why: The work is idempotent. The command does not name the tag to which the program subscribes.
    truth: {verdict: SAFE}
    quick: true
    run: |
      compile OneTag.java
      mqlab test --broker "rocketmq=$BROKER" --topic orders --group shop --message 'order-{n}' --probe 'dir: done' --fail-fast \
        --env 'ADDRESS=${broker.host}:${broker.port}' -- $JAVA -Drocketmq.log.root="$PWD/log" OneTag
  two-groups-one-topic:
    why: Both listeners are idempotent, and commit after their work.
    truth: {verdict: SAFE}
    run: kafka --topic orders --group shop --message 'order-{n}' --fail-fast --exclude 'orders/*' -- python two_groups.py
  own-events-from-latest:
    why: Both listeners commit after their work. Their groups have offsets in production, so "latest" skips nothing.
    truth: {verdict: SAFE}
    run: kafka --topic orders --create invoices --message 'order-{n}' --fail-fast -- python own_events.py
  migration-without-address:
    why: A crash before the ack stores the sale twice. The first command must stop, because its migration has no address.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'sales.py:11'}
    run: |
      unset DATABASE_URL; echo postgres://postgres@127.0.0.1/postgres >settings
      orders --server postgres --setup 'psql "$DATABASE_URL" -f schema.sql' --only 'before the ack' -- python sales.py settings
  password-in-settings-file:
    why: A crash before the ack stores the sale twice.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'sales.py:11'}
    run: |
      start_postgres
      sql -c "ALTER ROLE app PASSWORD 'only-for-tests'"
      echo 'host all all 127.0.0.1/32 md5' >"$(sql -c 'SHOW hba_file')"; sql -c 'SELECT pg_reload_conf()'
      echo "${PG/@/:only-for-tests@}" >settings
      flags+=(--copy "$(cat settings)") # as mqlab asks
      orders --only 'before the ack' -- python sales.py settings
  binary-number-id:
    why: A crash before the ack stores the refund twice.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'binary_id.py:9'}
    run: |
      printf '\0\0\0\0\x07\x5b\xcd\x15' >sample.bin
      rabbitmq --queue orders --message @sample.bin --only 'before the ack' -- python binary_id.py
  request-in-three-writes:
    why: One idempotent upsert precedes the ack.
    truth: {verdict: SAFE}
    run: |
      mkdir data; at_exit 'rm -r data'
      serve "$DB_PORT" mongod --bind_ip 127.0.0.1 --port "$DB_PORT" --nounixsocket --dbpath data
      orders -- python pieces.py
  closed-port-of-log-collector:
    why: A crash before the ack stores the sale twice. The closed port is not that of the broker.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: none}
    run: rabbitmq --message "$ORDER" --no-lines --only 'before the ack' -- python log_collector.py
