ackUnanswered: {count: {status: ack_unanswered}, in: [consumer-1], want: 1}
lost:       {exit: consumer-1, want: 75}
repeats:    {repeats: messageId, in: [consumer-1, consumer-2], want: 1}
orders:     {last: business_rows, in: [inspect-db], want: 2}
