firstExitCode:   {exit: consumer-run1, want: 0, why: "a consumer that is asked to stop ends in order"}
finishedInHand:  {count: {status: business_committed}, in: [consumer-run1], want: 1}
repeats:         {repeats: messageId, in: [consumer-run1, consumer-run2], want: 0, why: "an acknowledged message is not redelivered"}
receivedAfter:   {count: {status: received}, in: [consumer-run2], want: 2}
business_rows:   {last: business_rows, in: [inspect-db], want: 3}
<left>After:     {state: left, at: end, want: 0}
