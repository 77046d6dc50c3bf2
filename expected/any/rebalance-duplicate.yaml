committedByTheFirst: {count: {status: business_committed}, in: [consumer-1], want: 1}
receivedByTheSecond: {count: {status: received}, in: [consumer-2], want: 3, why: "the group's position was still before the first message"}
skippedByTheSecond:  {count: {status: duplicate_skipped}, in: [consumer-2], want: 1}
refusedLate:         {exit: consumer-1, want: 76, why: "a position that others have passed does not go back"}
business_rows:       {last: business_rows, in: [inspect-db], want: 3}
<left>After:         {state: left, at: end, want: 0}
