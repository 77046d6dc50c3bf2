received: {count: {status: received}, in: [consumer], want: 2}
orders:   {last: business_rows, in: [inspect-db], want: 2}
