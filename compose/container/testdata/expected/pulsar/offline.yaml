crashed: {exit: consumer-1, want: {max: 75}, why: "it comes back, or gives up when the broker is gone for too long"}
orders:  {last: business_rows, in: [inspect-db], want: 2}
