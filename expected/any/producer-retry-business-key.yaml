retried:            {count: {status: retried}, in: [producer], want: 1}
receivedTotal:      {count: {status: received}, in: [consumer], want: 4, why: "the broker had stored the first copy too"}
business_rows:      {last: business_rows, in: [inspect-db], want: 3}
duplicatesObserved: {count: {status: duplicate_skipped}, in: [consumer], want: 1}
<left>After:        {state: left, at: end, want: 0}
