<sent>:            {count: {status: sent}, in: [producer], want: 3}
received:          {count: {status: received}, in: [consumer], want: 3}
uniqueMessageIds:  {distinct: messageId, where: {status: received}, in: [consumer], want: 3}
repeats:           {repeats: messageId, in: [consumer], want: 0}
businessCommitted: {count: {status: business_committed}, in: [consumer], want: 3}
duplicatesSkipped: {count: {status: duplicate_skipped}, in: [consumer], want: 0}
orders:            {sequence: aggregateId, where: {status: row, table: orders}, in: [inspect-db], want: [order-1001, order-1002, order-1003]}
business_rows:     {last: business_rows, in: [inspect-db], want: 3}
processed_rows:    {last: processed_rows, in: [inspect-db], want: 3}
<left>After:       {state: left, at: end, want: 0}
consumer.exitCode: {exit: consumer, want: 0}

rabbitmq:
  redeliveredCount:  {count: {status: received, redelivered: true}, in: [consumer], want: 0}
