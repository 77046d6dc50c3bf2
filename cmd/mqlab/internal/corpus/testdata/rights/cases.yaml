# Right programs whose stores or events differ from message to message, or after a fault.
prepare: |
  mkdir done
  orders() { rabbitmq --queue orders --message "$ORDER" --fail-fast "$@"; }
  export REDIS_PORT=6379 # mqlab redirects it
  requests() { rabbitmq --create events --request "POST http://127.0.0.1:$HTTP_PORT/" --message 'order-{n}' --fail-fast "$@"; }
cases:
  capped-list:
    why: One script marks the match and adds its points. Older matches leave the list by design.
    truth: {verdict: SAFE}
    quick: true
    run: orders --server redis -- python leaderboard.py
  gap-in-id-counter:
    why: The marker is watched and set in the transaction, so a crash costs only an unused ID.
    truth: {verdict: SAFE, conditions: [effects]}
    run: orders --server redis -- python notifications.py
  stock-sells-out:
    why: Each order is decided once, in one transaction. The stock runs out during the test.
    truth: {verdict: SAFE}
    run: orders -- python flash_sale.py
  running-average:
    why: The review and the average change in one transaction.
    truth: {verdict: SAFE}
    run: orders -- python ratings.py
  relay-counts-failures:
    why: The relay tries until the broker confirms. Its count of failures is not part of the work.
    truth: {verdict: SAFE, conditions: [effects]}
    run: requests -- python -m counting_relay
  task-holds-only-uuid:
    why: The task is idempotent, and a sweep adds it again for each unfinished row.
    truth: {verdict: SAFE}
    run: |
      export PG=postgres://app@127.0.0.1/app
      mqlab test --server redis --server postgres --setup 'psql -q "$PG" -f schema.sql' --send 'bash add_crawl.sh docs-{n}' \
        --fail-fast -- celery -A crawler worker -c 2 -B --scheduler celery.beat.Scheduler --without-mingle --without-gossip
  three-mails-for-one-order:
    why: Each mail has its own idempotency key. A mail that is always refused ends the program each time.
    truth: {verdict: SAFE, conditions: [poison]}
    run: orders --mock "127.0.0.1:$PSP_PORT" -- python three_mails.py
  event-holds-only-row-id:
    why: The row is its own outbox, and is marked only after the confirm.
    truth: {verdict: SAFE}
    run: requests -- python index_later.py
  failed-request-is-recorded:
    why: The cancelled order only records the failure that the caller has seen.
    truth: {verdict: SAFE, conditions: [effects]}
    run: mqlab test --request "POST http://127.0.0.1:$HTTP_PORT/" --message 'order-{n}' --fail-fast -- python declined_orders.py
  failed-job-keeps-its-row:
    why: The work is idempotent, and a job that has failed stays in its table for somebody to look at.
    truth: {verdict: SAFE}
    run: |
      export PG=postgres://app@127.0.0.1/app
      mqlab test --server postgres --setup "psql -q $PG -c \"CREATE TABLE jobs (id serial, name text, state text DEFAULT 'new', since timestamptz)\"" \
        --send "psql -q $PG -c \"INSERT INTO jobs (name) VALUES ('order-{n}')\"" --probe 'dir: done' --fail-fast -- python job_table.py
