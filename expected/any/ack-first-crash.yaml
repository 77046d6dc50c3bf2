crashExitCode:          {exit: consumer-run1, want: 137}
crashInjected:          {count: {status: crash_injected, aggregateId: order-1001}, in: [consumer-run1], want: 1}
committedBeforeCrash:   {count: {status: business_committed}, in: [consumer-run1], want: 0}
receivedBeforeCrash:    {count: {status: received}, in: [consumer-run1], want: 1}
receivedAfterCrash:     {count: {status: received}, in: [consumer-run2], want: 2}
repeats:                {repeats: messageId, in: [consumer-run1, consumer-run2], want: 0}
orderAfterCrash:        {sequence: aggregateId, where: {status: received}, in: [consumer-run2], want: [order-1002, order-1003]}
duplicatesObserved:     {count: {status: duplicate_skipped}, in: [consumer-run2], want: 0}
orders:                 {sequence: aggregateId, where: {status: row, table: orders}, in: [inspect-db], want: [order-1002, order-1003]}
business_rows:          {last: business_rows, in: [inspect-db], want: 2}
processed_rows:         {last: processed_rows, in: [inspect-db], want: 2}
account:                {account: keys, want: {lost: [order-1001]}}
<left>After:            {state: left, at: end, want: 0}
consumer-run2.exitCode: {exit: consumer-run2, want: 0}

kafka, rocketmq:
  positionAtCrash:        {state: committed, at: {step: consumer-run1, checkpoint: after-ack}, want: 1}

rabbitmq:
  redeliveredIds:         {sequence: aggregateId, where: {status: received, redelivered: true}, in: [consumer-run2], want: [order-1002]}

pulsar:
  backlogAtCrash:         {state: backlog, at: {step: consumer-run1, checkpoint: after-ack}, want: 2}
