# Programs that start slowly, so that mqlab forks them. Each defect depends on something from before the first contact.
# With --no-quick-start, the verdicts must be the same.
prepare: |
  orders() { rabbitmq --queue orders --message '{"id": "order-{n}", "at": "{now}"}' "$@"; }
cases:
  fork-right:
    why: The insert is idempotent, and any error ends the program.
    truth: {verdict: SAFE}
    quick: true
    run: orders -- python early_time.py
  fork-seeded-key:
    why: A redelivery draws another key, and is paid again. Two forks of one image would draw the same keys.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'seeded_key.py:15'}
    run: orders --fail-fast -- python seeded_key.py
  fork-reads-file:
    why: A start books the order of the latest error again. An image has found no such order.
    truth: {verdict: NOT SAFE, hazard: errors, cause: retried, line: 'early_file.py:18'}
    run: BUG=books-again orders --fail-fast --ignore failures.log --skip instances -- python early_file.py
  fork-dates-a-failure:
    why: A start books the order of an earlier error again. An image has started before that error.
    truth: {verdict: NOT SAFE, hazard: errors, cause: retried, line: 'late_file.py:18'}
    run: orders --fail-fast --ignore failures.log --skip instances -- python late_file.py
  fork-drops-older:
    why: It drops the orders from before its start, such as a redelivery. An image has started before all of them.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'early_time.py:21', also: [acked-undone]}
    run: BUG=drops-older orders --fail-fast -- python early_time.py
  fork-forgives-at-first:
    why: In its first minute, it acknowledges an order despite an error. An image may be older than that.
    truth: {verdict: NOT SAFE, hazard: errors, cause: error-swallowed, line: 'early_time.py:21'}
    run: BUG=forgives-at-first orders --fail-fast -- python early_time.py
  fork-knows-its-pid:
    why: SIGTERM between its two files acknowledges the order, unless the process ID has changed since the start.
    truth: {verdict: NOT SAFE, hazard: shutdown, cause: acked-at-stop, line: 'early_pid.py:18'}
    run: mkdir done; orders --fail-fast -- python early_pid.py
