swallowed:            {count: {status: swallowed}, in: [producer], want: 1}
paidOrders:           {last: business_rows, in: [paid], want: 3}
handledOrders:        {last: business_rows, in: [before], want: 2, why: "the third was never sent"}
sentByReconciliation: {count: {status: sent}, in: [reconcile], want: 1}
business_rows:        {last: business_rows, in: [inspect-db], want: 3}
<left>After:          {state: left, at: end, want: 0}
