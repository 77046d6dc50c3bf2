crashed: {exit: consumer-1, want: {max: 75}, why: "the consumer reconnects, or gives up after a long outage"}
orders:  {last: business_rows, in: [inspect-db], want: 2}
