receivedByTheSecond: {count: {status: received}, in: [consumer-2], want: 3, why: "an unacknowledged message goes to the remaining consumer"}
repeats:             {repeats: messageId, in: [consumer-1, consumer-2], want: 1}
writtenLate:         {count: {status: business_committed}, in: [consumer-1], want: 1}
business_rows:       {last: business_rows, in: [inspect-db], want: 4}
account:             {account: keys, want: {doubled: [order-1001]}}
<left>After:         {state: left, at: end, want: 0}

kafka, rocketmq:
  refusedLate:         {exit: consumer-1, want: 76, why: "the acknowledgement comes from a consumer that has lost the message"}

rabbitmq:
  refusedLate:         {exit: consumer-1, want: 75, why: "the connection is gone with the message"}

pulsar:
  takenLate:           {exit: consumer-1, want: 0, why: "Pulsar takes an acknowledgement from anybody, at any time"}
