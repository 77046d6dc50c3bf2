# Several messages for one order. aio-pika does not subscribe again after a cancellation, hence the condition.
prepare: |
  one_queue() { rabbitmq --next '{"type": "refunded", "order": "order-{n}"}'; }
cases:
  refund-overtakes-payment:
    why: A refund for an unknown order is acknowledged, and its payment is still in another queue.
    truth: {verdict: NOT SAFE, hazard: order, cause: out-of-order, line: 'refunds.py:20'}
    quick: true
    run: BUG=ignores-unknown rabbitmq
  refund-overtakes-payment-fixed:
    why: A refund for an unknown order is retried.
    truth: {verdict: SAFE, conditions: [broker]}
    run: rabbitmq
  refund-passes-a-retry:
    why: Both messages share a queue, but a payment that has failed waits in the retry queue while its refund is handled.
    truth: {verdict: NOT SAFE, hazard: errors, cause: out-of-order, line: 'refunds.py:20'}
    run: BUG=ignores-unknown one_queue
  refund-passes-a-retry-fixed:
    why: The refund follows its payment through the retry queue.
    truth: {verdict: SAFE, conditions: [broker]}
    run: one_queue
  refund-passes-a-retry-in-another-queue:
    why: A payment that has failed waits in its retry queue, and nothing holds back the refund in the other queue.
    truth: {verdict: NOT SAFE, hazard: errors, cause: out-of-order, line: 'refunds.py:20'}
    run: BUG=ignores-unknown rabbitmq --only 'error at'
