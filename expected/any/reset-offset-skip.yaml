<sent>:          {count: {status: sent}, in: [producer], want: 3}
receivedTotal:   {count: {status: received}, in: [consumer], want: 0}
business_rows:   {last: business_rows, in: [inspect-db], want: 0}
account:         {account: keys, want: {lost: [order-1001, order-1002, order-1003]}}
<left>After:     {state: left, at: end, want: 0}
