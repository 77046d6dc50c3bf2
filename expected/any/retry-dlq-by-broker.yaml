poisonAttempts:      {sequence: attempt, where: {status: received, aggregateId: order-poison}, in: [consumer], want: [1, 2, 3]}
business_rows:       {last: business_rows, in: [inspect-db], want: 2}
dlqMessages:         {state: dead, at: end, want: 1}
account:             {account: keys, want: {dead: [order-poison]}}
consumer.exitCode:   {exit: consumer, want: 0}

rocketmq, pulsar:
  <left>After:         {state: left, at: end, want: 0}

rabbitmq:
  givenBack:           {count: {status: business_failed, requeued: true}, in: [consumer], want: 3, why: "the consumer gives it back each time; the queue knows when it was enough"}
  workQueueDepthAfter: {state: depth, at: end, want: 0}

rocketmq:
  givenBack:           {count: {status: business_failed, requeued: true}, in: [consumer], want: 3, why: "the consumer gives it back each time; the broker knows when it was enough"}

pulsar:
  givenBack:           {count: {status: business_failed, requeued: true}, in: [consumer], want: 3, why: "the consumer gives it back each time; the client library knows when it was enough"}
