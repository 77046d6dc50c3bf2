receivedByTheSecond:      {count: {status: received}, in: [consumer-2], want: 3, why: "an unacknowledged message goes to the remaining consumer"}
repeats:                  {repeats: messageId, in: [consumer-1, consumer-2], want: 1}
writtenLate:              {count: {status: business_committed}, in: [consumer-1], want: 1}
business_rows:            {last: business_rows, in: [inspect-db], want: 4}
account:                  {account: keys, want: {doubled: [order-1001]}}
backlogAfter:             {state: backlog, at: end, want: 0}
takenLate:                {exit: consumer-1, want: 0, why: "Pulsar takes an acknowledgement from anybody, at any time"}
