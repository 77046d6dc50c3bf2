received:           {count: {status: received}, in: [consumer], want: 3}
repeats:            {repeats: messageId, in: [consumer], want: 0, why: "to the broker the two copies are two messages"}
duplicatesObserved: {count: {status: duplicate_skipped}, in: [consumer], want: 1}
order-1001:         {rows: {table: orders, aggregateId: order-1001}, in: [inspect-db], want: 1}
processed_rows:     {last: processed_rows, in: [inspect-db], want: 2}
account:            {account: keys, want: even}
<left>After:        {state: left, at: end, want: 0}
consumer.exitCode:  {exit: consumer, want: 0}
