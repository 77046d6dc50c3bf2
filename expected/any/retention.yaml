<sent>:          {count: {status: sent}, in: [producer], want: 3}
backlog:         {state: left, at: {step: backlog}, want: 3}
received:        {count: {status: received}, in: [consumer], want: 0, why: "the broker has deleted unread messages"}
business_rows:   {last: business_rows, in: [inspect-db], want: 0}
account:         {account: keys, want: {lost: [order-1001, order-1002, order-1003]}}

rabbitmq:
  depthAfter:      {state: depth, at: end, want: 0}

kafka:
  lagAfter:        {state: lag, at: end, want: 0}
