crashExitCode:          {exit: consumer-run1, want: 137}
crashInjected:          {count: {status: crash_injected, aggregateId: order-1001}, in: [consumer-run1], want: 1}
receivedAfterCrash:     {count: {status: received}, in: [consumer-run2], want: 3}
repeats:                {repeats: messageId, in: [consumer-run1, consumer-run2], want: 1}
skippedIds:             {sequence: aggregateId, where: {status: duplicate_skipped}, in: [consumer-run2], want: [order-1001]}
orders:                 {sequence: aggregateId, where: {status: row, table: orders}, in: [inspect-db], want: [order-1002, order-1003]}
markers:                {rows: {table: redis}, in: [inspect-db], want: 3}
secondsLeft:            {last: ttlSeconds, where: {messageId: 01JMQ000000000000000000001}, in: [inspect-db], want: {min: 80000, max: 86400}}
account:                {account: keys, want: {lost: [order-1001]}}
<left>After:            {state: left, at: end, want: 0}
consumer-run2.exitCode: {exit: consumer-run2, want: 0}

rabbitmq:
  redeliveredIds:         {sequence: aggregateId, where: {status: received, redelivered: true}, in: [consumer-run2], want: [order-1001]}
