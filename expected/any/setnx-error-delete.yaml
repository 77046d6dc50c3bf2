failed:             {count: {status: business_failed, aggregateId: order-1001, requeued: true}, in: [consumer], want: 1}
received:           {count: {status: received}, in: [consumer], want: 4}
repeats:            {repeats: messageId, in: [consumer], want: 1}
duplicatesObserved: {count: {status: duplicate_skipped}, in: [consumer], want: 0}
business_rows:      {last: business_rows, in: [inspect-db], want: 3}
markers:            {rows: {table: redis}, in: [inspect-db], want: 3}
account:            {account: keys, want: even}
<left>After:        {state: left, at: end, want: 0}
consumer.exitCode:  {exit: consumer, want: 0}
