sentByBoth:         {count: {status: sent}, in: [relay-run1, relay-run2], want: 6, why: "an order is marked as sent when the broker has it, and the other relay has read it before"}
receivedTotal:      {count: {status: received}, in: [consumer], want: 6}
business_rows:      {last: business_rows, in: [inspect-db], want: 3}
duplicatesObserved: {count: {status: duplicate_skipped}, in: [consumer], want: 3}
<left>After:        {state: left, at: end, want: 0}
