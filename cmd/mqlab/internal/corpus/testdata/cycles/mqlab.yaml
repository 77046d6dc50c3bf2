tests:
  refunds:
    queue: payments
    message: '{"type": "paid", "order": "order-{n}"}'
    next:
      - {queue: refunds, message: '{"type": "refunded", "order": "order-{n}"}'}
    strict: order
    command: [python, refunds.py]
