placedOrders:    {last: business_rows, in: [placed], want: 2}
business_rows:   {last: business_rows, in: [inspect-db], want: 3}
account:         {account: keys, want: {phantom: [order-1001]}}
<left>After:     {state: left, at: end, want: 0}
