crashExitCode:          {exit: consumer-run1, want: 137}
rowsThen:               {last: business_rows, in: [archived], want: 1}
markersThen:            {last: processed_rows, in: [archived], want: 0}
receivedAfterCrash:     {count: {status: received}, in: [consumer-run2], want: 3}
repeats:                {repeats: messageId, in: [consumer-run1, consumer-run2], want: 1}
duplicatesObserved:     {count: {status: duplicate_skipped}, in: [consumer-run2], want: 1}
business_rows:          {last: business_rows, in: [inspect-db], want: 3}
processed_rows:         {last: processed_rows, in: [inspect-db], want: 2}
account:                {account: keys, want: even}
<left>After:            {state: left, at: end, want: 0}
consumer-run2.exitCode: {exit: consumer-run2, want: 0}

rabbitmq:
  redeliveredIds:         {sequence: aggregateId, where: {status: received, redelivered: true}, in: [consumer-run2], want: [order-1001]}
