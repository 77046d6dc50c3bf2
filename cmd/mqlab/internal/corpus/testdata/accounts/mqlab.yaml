tests:
  refunds:
    queue: orders
    env: ['AMQP=${broker.url}']
    message: '{"id": "order-{n}"}'
    next:
      - {queue: refunds, message: '{"refund": "order-{n}"}'}
    timeout: 15s
    outage: 3s
    command: [python, refund_overtakes.py]
