failedAttempts:           {sequence: attempt, where: {status: received, aggregateId: order-1003}, in: [consumer-broken], want: [1, 2, 3]}
committedBefore:          {count: {status: business_committed}, in: [consumer-broken], want: 2}
dlqUnattended:            {state: dead, at: {step: unattended}, want: 1, why: "dead letters stay until an operator redrives them"}
redriven:                 {count: {status: redriven, aggregateId: order-1003}, in: [redrive], want: 1}
dlqAfter:                 {state: dead, at: end, want: 0}
attemptAfter:             {sequence: attempt, where: {status: received}, in: [consumer-mended], want: [1], why: "a redriven message starts again at its first attempt"}
duplicatesSkipped:        {count: {status: duplicate_skipped}, in: [consumer-mended], want: 0}
business_rows:            {last: business_rows, in: [inspect-db], want: 3}
account:                  {account: keys, want: even}
consumer-mended.exitCode: {exit: consumer-mended, want: 0}

rocketmq:
  copies:                   {sequence: destination, where: {status: found, aggregateId: order-1003}, in: [inspect-tools], want: [orders-unattended, orders-unattended-dlq],
                             why: "the tools find it under its key in both topics"}
