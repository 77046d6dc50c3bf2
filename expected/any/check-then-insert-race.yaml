duplicatesObserved:  {count: {status: duplicate_skipped}, in: [consumer-1, consumer-2], want: 0}
order-1001:          {rows: {table: orders, aggregateId: order-1001}, in: [inspect-db], want: 2, why: "nothing forbids the second row"}
business_rows:       {last: business_rows, in: [inspect-db], want: 4}
account:             {account: keys, want: {doubled: [order-1001]}}
<left>After:         {state: left, at: end, want: 0}

rabbitmq, pulsar:
  repeats:             {repeats: messageId, in: [consumer-1, consumer-2], want: 0}

kafka, rocketmq:
  repeats:             {repeats: messageId, in: [consumer-1, consumer-2], want: 1}
  ackRefused:          {count: {status: ack_refused, aggregateId: order-1001}, in: [consumer-1], want: 1}
  consumer-1.exitCode: {exit: consumer-1, want: 76}
