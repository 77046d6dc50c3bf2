<sent>:               {count: {status: sent}, in: [producer], want: 3}
poisonAttempts:       {sequence: attempt, where: {status: received, aggregateId: order-poison}, in: [consumer], want: [1, 2, 3],
                       why: "each attempt is counted, and the third is the last"}
poisonRetries:        {count: {status: retry, aggregateId: order-poison}, in: [consumer], want: 2}
poisonMovedToDlq:     {count: {status: poison_to_dlq, aggregateId: order-poison}, in: [consumer], want: 1}
business_rows:        {last: business_rows, in: [inspect-db], want: 2}
dlqMessages:          {state: dead, at: end, want: 1}
account:              {account: keys, want: {dead: [order-poison]}}
consumer.exitCode:    {exit: consumer, want: 0}

rocketmq, pulsar:
  pendingAfter:         {state: pending, at: end, want: 0}
  <left>After:          {state: left, at: end, want: 0}

rabbitmq:
  retryQueueDepthAfter: {state: retry, at: end, want: 0}
  workQueueDepthAfter:  {state: depth, at: end, want: 0}

kafka:
  retryTopicLagAfter:   {state: retry, at: end, want: 0}
  workTopicLagAfter:    {state: lag, at: end, want: 0}
