crashExitCode:            {exit: consumer-run1, want: 137}
crashAfterBusinessCommit: {count: {status: business_committed}, in: [consumer-run1], want: 1}
receivedTotal:            {count: {status: received}, in: [consumer-run1, consumer-run2], want: 4}
redeliveredCount:         {repeats: messageId, in: [consumer-run1, consumer-run2], want: 1,
                           why: "at-least-once: a delivery without an ack comes again"}
duplicatesObserved:       {count: {status: duplicate_skipped}, in: [consumer-run2], want: 1}
uniqueMessageIds:         {distinct: messageId, where: {status: received}, in: [consumer-run1, consumer-run2], want: 3}
business_rows:            {last: business_rows, in: [inspect-db], want: 3,
                           why: "the marker and the business row are one transaction: a redelivery finds the marker"}
<left>After:              {state: left, at: end, want: 0}
consumer-run2.exitCode:   {exit: consumer-run2, want: 0}

rabbitmq:
  redeliveredCount:         {count: {status: received, redelivered: true}, in: [consumer-run2], want: 1,
                             why: "at-least-once: a delivery without an ack comes again"}
