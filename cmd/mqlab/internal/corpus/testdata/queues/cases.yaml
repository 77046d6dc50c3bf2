# Consumers of a RabbitMQ queue.
prepare: |
  mkdir done
  queue() { rabbitmq --queue orders --message "$ORDER" "$@"; }
  on_files() { queue --probe 'dir: done' "$@"; }
  on_sqlite() { queue --probe 'shop.db: SELECT id FROM orders' "$@"; }
  on_postgres() { start_postgres; queue --probe "$PG: SELECT id FROM $1" "${@:2}"; }
  listener() {
    compile Listener.java
    ORDER='{"id": "order-{n}", "product": "book"}' on_postgres orders --strict=poison --header content-type=application/json \
      -- $JAVA shop.Listener --spring.datasource.url="$JDBC" "$@"
  }
cases:
  asyncio-tasks-process:
    why: The message is acknowledged when its task starts.
    truth: {verdict: NOT SAFE, hazard: crash, cause: acked-early, line: 'asyncio_tasks.py:25'}
    run: on_files -- python asyncio_tasks.py
  auto-delete-queue:
    why: The queue and its messages go when the only consumer dies.
    truth: {verdict: NOT SAFE, hazard: crash, cause: queue-deleted, line: none}
    run: on_files -- python auto_delete.py
  balance-without-check:
    why: Each redelivery adds the amount again. Only the probe's column times shows it.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'balance.py:11'}
    run: |
      queue --probe 'shop.db: SELECT id, balance, balance / 100 AS TIMES FROM accounts' -- python balance.py
  celery-acks-late-right:
    why: The ack is late, the key is unique, and the task of a dead pool process is requeued.
    truth: {verdict: SAFE}
    run: |
      flags+=(--ignore-events 'celeryev/*') # its heartbeats count the tasks, as a total of the work would
      rabbitmq --queue celery --send 'AMQP=${broker.url} python invoices.py order-{n}' \
        --probe 'shop.db: SELECT id FROM orders' -- celery -A invoices worker --concurrency=2
  charge-stable-key:
    why: The provider drops a repeated charge by its key. Any error of the handler ends the program.
    truth: {verdict: SAFE, conditions: [poison]}
    run: queue --mock "localhost:$PSP_PORT" -- python charge.py
  charge-key-per-attempt:
    why: Each redelivery charges the card under a new key. The probe sees only the row.
    truth: {verdict: NOT SAFE, hazard: crash, cause: post-repeated, line: 'charge.py:19'} # the call is a part of the work
    run: start_sinks; mock_provider; BUG=key-per-attempt on_sqlite --strict=effects -- python charge.py
  charge-changing-body:
    why: The body has the time, so the provider refuses the key of each redelivery, and the exception ends the program.
    truth: {verdict: NOT SAFE, hazard: crash, cause: crash-loop, line: 'charge.py:19'}
    run: BUG=changing-body queue --mock "localhost:$PSP_PORT" -- python charge.py
  put-and-named-key:
    why: A PUT replaces its document, and the provider recognizes the POST by a field of its own. The calls have no timeout, and a 400 ends the program.
    truth: {verdict: SAFE, conditions: [hang, poison]}
    run: |
      queue --mock "localhost:$PSP_PORT" --idempotency-key reference --probe 'mock: PUT' --probe 'mock: POST' -- python notify.py
  check-then-insert:
    why: Two instances both find no payment, and both insert it.
    truth: {verdict: NOT SAFE, hazard: instances, cause: raced, line: 'check_then_insert.py:17'}
    run: BUG=no-lock on_postgres payments -- python check_then_insert.py
  check-then-insert-locked:
    why: An advisory lock lasts until the commit, so the second instance sees the row. Any error of the handler ends the program.
    truth: {verdict: SAFE, conditions: [poison]}
    run: on_postgres payments -- python check_then_insert.py
  race-with-binary-ids:
    why: A check and an insert without a lock. The client sends the integer ID in binary.
    truth: {verdict: NOT SAFE, hazard: instances, cause: raced, line: 'race.py:14'}
    run: |
      ORDER='{"id": {n}}' on_postgres subscriptions -- python race.py insert
  race-through-function:
    why: A check and an insert without a lock. The insert looks like a query.
    truth: {verdict: NOT SAFE, hazard: instances, cause: raced, line: 'race.py:20'}
    run: |
      ORDER='{"id": {n}}' on_postgres subscriptions -- python race.py function
  commit-answer-lost:
    why: When the answer to COMMIT is lost, the retry repeats the transaction but not the duplicate check.
    truth: {verdict: NOT SAFE, hazard: errors, cause: retried, line: 'retried_commit.py:27', also: [raced]}
    run: on_postgres payments -- python retried_commit.py
  crash-loop-on-conflict:
    why: After a crash before the ack, every start dies of the unique key.
    truth: {verdict: NOT SAFE, hazard: crash, cause: crash-loop, line: 'conflict.py:7'}
    run: on_sqlite -- python conflict.py
  db-never-reconnects:
    why: Once the database connection has broken, every message fails and is requeued.
    truth: {verdict: NOT SAFE, hazard: errors, cause: never-reconnects, line: 'one_connection.py:15'}
    run: on_postgres orders --timeout 15s -- python one_connection.py
  deferred-removed-then-sent:
    why: The row of a due message is deleted and committed before its publish.
    source: https://github.com/Particular/NServiceBus/issues/2885
    truth: {verdict: NOT SAFE, hazard: crash, cause: abandoned, line: 'deferred.py:27'}
    run: BUG=removed-then-sent on_postgres orders -- python deferred.py
  deferred-removed-then-sent-fixed:
    why: The row is deleted after the confirm, and both handlers are idempotent. Any error of the handler ends the program.
    truth: {verdict: SAFE, conditions: [poison]}
    run: on_postgres orders -- python deferred.py
  error-between-bookkeeping:
    why: The handler swallows a database error. The first and the last write belong to its framework.
    truth: {verdict: NOT SAFE, hazard: errors, cause: error-swallowed, line: 'bookkeeping.py:23'}
    run: on_postgres orders -- python bookkeeping.py
  event-not-persistent:
    why: The event is transient, so a restart of the broker removes it although it is marked as sent.
    truth: {verdict: NOT SAFE, hazard: broker, cause: transient-event, line: 'announce.py:18'}
    run: BUG=transient on_sqlite --strict=broker -- python announce.py
  outbox-without-confirms:
    why: An event that a broken connection has lost is marked as sent.
    truth: {verdict: NOT SAFE, hazard: connection, cause: event-lost, line: 'announce.py:18'}
    run: BUG=no-confirms on_sqlite -- python announce.py
  outbox-with-confirms:
    why: The mark follows the broker's confirm. An event may be repeated.
    truth: {verdict: SAFE}
    quick: true
    run: on_sqlite -- python announce.py
  finally-ack-upsert:
    why: SIGTERM during the work runs the finally clause, which acknowledges the message.
    truth: {verdict: NOT SAFE, hazard: shutdown, cause: acked-at-stop, line: 'finally_ack.py:17', also: [error-swallowed]}
    run: on_files -- python finally_ack.py
  inbox-recovers:
    why: The message is stored before its ack, and each start finishes the stored messages.
    truth: {verdict: SAFE}
    run: on_sqlite -- python inbox.py
  recovery-marks-first:
    why: A start claims the unfinished rows, and a second crash leaves them claimed for ever.
    truth: {verdict: NOT SAFE, hazard: crash, cause: abandoned, line: 'inbox.py:17'}
    run: BUG=marks-first on_sqlite -- python inbox.py
  lease-then-delay-queue:
    why: A message waits in a delay queue until the lease of a dead instance is over.
    truth: {verdict: SAFE}
    run: on_sqlite -- python lease.py
  listener-throws-for-ever:
    why: A readable order that always fails is requeued for ever, and blocks the orders behind it.
    source: https://manongdao.com/article-444981.html
    truth: {verdict: NOT SAFE, hazard: poison, cause: circles, line: none}
    run: listener
  listener-throws-for-ever-fixed:
    why: After three attempts, the order goes to a dead-letter queue.
    truth: {verdict: SAFE}
    run: listener --spring.rabbitmq.listener.simple.{retry.enabled=true,default-requeue-rejected=false}
  maria-ddl-commits:
    why: CREATE TABLE commits the marker before the entry is written.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'maria_ddl.py:16'}
    quick: true
    run: |
      start_mariadb
      queue --probe "mysql://app@127.0.0.1:$DB_PORT/shop: SELECT id FROM ledger" -- python maria_ddl.py
  mongo-marker-then-inc:
    why: After a crash between the marker and the update, the redelivery is skipped.
    truth: {verdict: NOT SAFE, hazard: crash, cause: total-missed, line: 'mongo_marker.py:16'} # all messages share the document
    quick: true
    run: |
      mkdir data; at_exit 'rm -r data'
      serve "$DB_PORT" mongod --bind_ip 127.0.0.1 --port "$DB_PORT" --nounixsocket --dbpath data
      queue --probe "mongodb://127.0.0.1:$DB_PORT/shop: accounts.find({}, {entries: 1})" -- python mongo_marker.py
  producer-retry-new-id:
    why: After a lost confirm, the producer sends the order under a new ID, and the consumer's inbox goes by ID.
    source: https://github.com/EasyNetQ/EasyNetQ/issues/1413
    truth: {verdict: NOT SAFE, hazard: connection, cause: new-id, line: 'message_ids.py:33'}
    run: |
      rabbitmq --queue orders --send 'AMQP=${broker.url} python message_ids.py order-{n}' \
        --probe 'shop.db: SELECT id FROM orders' -- python message_ids.py
  slow-start-database-first:
    why: The insert is idempotent and the ack is late. The start takes 11 s, and opens the database first. Any error of the handler ends the program.
    truth: {verdict: SAFE, conditions: [poison]}
    run: compile SlowStart.java; ORDER='order-{n}' on_postgres orders -- $JAVA SlowStart
  stale-tag-after-reconnect:
    why: A job that spans a reconnect acknowledges on the new channel, which the broker closes for good.
    source: https://github.com/rabbitmq/rabbitmq-dotnet-client/issues/200
    truth: {verdict: NOT SAFE, hazard: connection, cause: broker-objects, line: 'stale_tag.js:13'}
    run: need node; on_files --timeout 15s -- node stale_tag.js
  tls-orm-autocommit:
    why: With AUTOCOMMIT, the marker is committed before the payment. TLS hides the statements.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'orm_autocommit.py:31'}
    run: |
      start_postgres tls
      queue --probe "$PG: SELECT id FROM payments" -- python orm_autocommit.py
  zombie-after-cut:
    why: A broken connection ends the consumer's thread, and the process lives on.
    truth: {verdict: NOT SAFE, hazard: connection, cause: not-consuming, line: none, also: [unanswered]}
    run: on_files --timeout 15s -- python zombie.py
  timeout-ignored:
    why: The message is acknowledged when the wait for its write times out.
    truth: {verdict: NOT SAFE, hazard: crash, cause: acked-early, line: 'shop.py:19'}
    run: BUG=ignored on_files -- python impatient.py
  timeout-raised:
    why: A timeout ends the program before the ack.
    truth: {verdict: SAFE}
    run: on_files -- python impatient.py
  slow-rare-compaction:
    why: A crash during the rewrite empties the file. The handler is too slow to get there without --all.
    truth: {verdict: NOT SAFE, hazard: crash, cause: erased, line: 'compaction.py:22'}
    run: |
      queue --probe 'file: orders.txt' --all --skip instances,slow -- python compaction.py
