crashExitCode:   {exit: relay-run1, want: 137}
sentAgain:       {count: {status: sent}, in: [relay-run1, relay-run2], want: 4, why: "the outbox did not know that the first copy was sent"}
receivedTotal:   {count: {status: received}, in: [consumer], want: 4}
business_rows:   {last: business_rows, in: [inspect-db], want: 4}
account:         {account: keys, want: {doubled: [order-1001]}}
<left>After:     {state: left, at: end, want: 0}
