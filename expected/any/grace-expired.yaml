crashExitCode:      {exit: consumer-run1, want: 137}
repeats:            {repeats: messageId, in: [consumer-run1, consumer-run2], want: 1, why: "at-least-once: a delivery without an ack comes again"}
duplicatesObserved: {count: {status: duplicate_skipped}, in: [consumer-run2], want: 1}
business_rows:      {last: business_rows, in: [inspect-db], want: 3}
<left>After:        {state: left, at: end, want: 0}
