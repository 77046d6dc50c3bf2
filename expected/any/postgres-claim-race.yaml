duplicatesObserved:  {count: {status: duplicate_skipped, aggregateId: order-1001}, in: [consumer-2], want: 1}
order-1001:          {rows: {table: orders, aggregateId: order-1001}, in: [inspect-db], want: 1}
business_rows:       {last: business_rows, in: [inspect-db], want: 3}
account:             {account: keys, want: even}
<left>After:         {state: left, at: end, want: 0}

kafka, rocketmq:
  consumer-1.exitCode: {exit: consumer-1, want: 76}
