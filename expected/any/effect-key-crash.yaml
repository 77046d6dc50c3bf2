crashExitCode:          {exit: consumer-run1, want: 137}
crashInjected:          {count: {status: crash_injected, aggregateId: order-1001}, in: [consumer-run1], want: 1}
committedBeforeCrash:   {count: {status: business_committed}, in: [consumer-run1], want: 0}
receivedAfterCrash:     {count: {status: received}, in: [consumer-run2], want: 3}
repeats:                {repeats: messageId, in: [consumer-run1, consumer-run2], want: 1}
duplicatesObserved:     {count: {status: duplicate_skipped}, in: [consumer-run2], want: 0}
effects:                {effects: {status: effect_done}, want: 3}
repeatedRequests:       {effects: {status: effect_repeated, aggregateId: order-1001}, want: 1, why: "the consumer asks again: only the service can know that it was done"}
orders:                 {sequence: aggregateId, where: {status: row, table: orders}, in: [inspect-db], want: [order-1001, order-1002, order-1003]}
business_rows:          {last: business_rows, in: [inspect-db], want: 3}
account:                {account: keys, want: even}
<left>After:            {state: left, at: end, want: 0}
consumer-run2.exitCode: {exit: consumer-run2, want: 0}

rabbitmq:
  redeliveredIds:         {sequence: aggregateId, where: {status: received, redelivered: true}, in: [consumer-run2], want: [order-1001]}
