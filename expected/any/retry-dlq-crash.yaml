crashExitCode:          {exit: consumer-run1, want: 137}
poisonAttempts:         {sequence: attempt, where: {status: received, aggregateId: order-poison}, in: [consumer-run1, consumer-run2], want: [1, 2, 3, 3],
                         why: "the count travels with the message, so it outlives the consumer"}
poisonMovedToDlq:       {count: {status: poison_to_dlq}, in: [consumer-run1, consumer-run2], want: 2}
dlqAfterCrash:          {state: dead, at: {step: consumer-run1, checkpoint: after-dlq}, want: 1}
dlqMessages:            {state: dead, at: end, want: 2, why: "a dead letter that was confirmed and an original that was not acknowledged are two messages"}
business_rows:          {last: business_rows, in: [inspect-db], want: 1}
account:                {account: keys, want: {dead: [order-poison]}}
consumer-run2.exitCode: {exit: consumer-run2, want: 0}

rabbitmq:
  redelivered:            {sequence: redelivered, where: {status: received, aggregateId: order-poison}, in: [consumer-run1, consumer-run2], want: ["false", "false", "false", "true"],
                           why: "a republished message counts as new; only the unacknowledged original is marked"}

rocketmq:
  poisonAttempts:         {sequence: attempt, where: {status: received, aggregateId: order-poison}, in: [consumer-run1, consumer-run2], want: [1, 2, 3, 3],
                           why: "the broker counts in the copy that it hands out, so the count outlives the consumer"}

pulsar:
  poisonAttempts:         {sequence: attempt, where: {status: received, aggregateId: order-poison}, in: [consumer-run1, consumer-run2], want: [1, 2, 3, 1, 2, 3],
                           why: "the count is the subscription's, and ends with its last consumer"}
