receivedTotal:      {count: {status: received}, in: [consumer-run1, consumer-run2], want: 6}
repeats:            {repeats: messageId, in: [consumer-run1, consumer-run2], want: 3}
duplicatesObserved: {count: {status: duplicate_skipped}, in: [consumer-run2], want: 3}
business_rows:      {last: business_rows, in: [inspect-db], want: 3}
<left>After:        {state: left, at: end, want: 0}
