# Wrong programs whose finding is easy to get half right.
prepare: |
  mkdir done
  export REDIS_PORT=6379
  orders() { rabbitmq --queue orders --message "$ORDER" "$@"; }
  on_redis() { mqlab test --server redis "$@"; }
  sqlite() { python -c 'import sqlite3, sys; sqlite3.connect("shop.db").executescript(sys.argv[1])' "$1"; }
cases:
  earlier-message-comes-again:
    why: After a crash, a finished message whose offset is still open repeats both of its transactions.
    truth: {verdict: NOT SAFE, hazard: crash, cause: uncommitted, line: 'scans.py:17'}
    run: |
      start_postgres
      kafka --copy "$PG" --topic scans --group depot --message 'parcel-{n}' --fail-fast -- python scans.py
  redelivery-harms-thrice:
    why: After a crash behind the commit, the notice is missing, "created" becomes "updated", and the row loses a label.
    truth: {verdict: NOT SAFE, hazard: crash, cause: event-lost, line: 'devices.py:14'}
    run: orders --fail-fast -- python devices.py
  two-gaps-in-one-worker:
    why: A crash after BRPOP loses the job, and so does a crash after the early SREM. A crash between the two is harmless.
    truth: {verdict: NOT SAFE, hazard: crash, cause: never-returned, line: 'two_gaps.py:17', also: [never-returned]}
    run: on_redis --send "redis-cli LPUSH jobs job-{n}" --only before --skip instances,slow,connection -- python two_gaps.py
  celery-acks-early:
    why: Celery acknowledges a task before it runs. Its fetch from Redis has a second gap, which no setting closes.
    truth: {verdict: NOT SAFE, hazard: crash, cause: acked-early, line: none, also: [never-returned]}
    run: |
      on_redis --send 'python tasks.py order-{n}' --only 'before Z' --only 'before create' --skip instances,workers,slow,connection \
        -- celery -A tasks worker --concurrency=1
  ack-before-last-report:
    why: The last event is published after the ack, so a crash between the two loses it.
    truth: {verdict: NOT SAFE, hazard: crash, cause: event-lost, line: 'stages.py:12'}
    run: orders --fail-fast -- python stages.py
  duplicate-never-acknowledged:
    why: After a crash before XACK, the entry is skipped without an ack, and is claimed again for ever.
    truth: {verdict: NOT SAFE, hazard: crash, cause: circles, line: 'unacked.py:20'}
    run: |
      on_redis --setup "redis-cli XGROUP CREATE orders shop 0 MKSTREAM" --send "redis-cli XADD orders '*' id order-{n}" --fail-fast -- python unacked.py
  duplicate-of-row-never-acknowledged:
    why: The same defect, with an entry that holds only the key of a row.
    truth: {verdict: NOT SAFE, hazard: crash, cause: circles, line: 'unacked_row.py:23'}
    run: |
      on_redis --setup "redis-cli XGROUP CREATE orders shop 0 MKSTREAM" --send 'python unacked_row.py order-{n}' --fail-fast -- python unacked_row.py
  duplicate-requeued:
    why: After a crash before the ack, the order is requeued for ever.
    truth: {verdict: NOT SAFE, hazard: crash, cause: circles, line: 'requeues.py:11'}
    run: orders --fail-fast -- python requeues.py
  redelivery-takes-second-seat:
    why: After a crash before the ack, the order gets a second seat.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'seats.py:11'}
    run: |
      sqlite 'CREATE TABLE seats (seat INTEGER PRIMARY KEY, owner)'
      orders --seed 'shop.db: INSERT INTO seats (owner) VALUES (NULL), (NULL), (NULL)' --fail-fast -- python seats.py
  copied-values-stay-hidden:
    why: A crash between the two commits leaves the visit without its phone number and its note, which no report may show.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'patients.py:11'}
    run: |
      sqlite "CREATE TABLE patients (phone, note, visits); INSERT INTO patients VALUES ('+4915112345678', 'diabetes', 40)"
      orders --fail-fast -- python patients.py
  sample-loses-its-row:
    why: The marker is committed before the payment. The messages are samples, and have no template.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'consumer.py:19'}
    run: |
      cp "$TESTDATA/../../../../../docs/examples/shop/consumer.py" .
      echo 'messages: [{body: "{\"id\": \"A-17\", \"amount\": 250}"}]' >sample.yaml
      mqlab test --broker "$BROKER" --sample sample.yaml --fail-fast -- python consumer.py
