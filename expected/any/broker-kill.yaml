<sent>:              {count: {status: sent}, in: [producer], want: 3}
received:            {sequence: aggregateId, where: {status: received}, in: [consumer], want: [order-1001, order-1002, order-1003]}
repeats:             {repeats: messageId, in: [consumer], want: 0}
business_rows:       {last: business_rows, in: [inspect-db], want: 3}
<left>After:         {state: left, at: end, want: 0}
consumer.exitCode:   {exit: consumer, want: 0}

kafka, rocketmq:
  lagAfterRestart:     {state: lag, at: {step: look}, want: 3,
                        why: "a confirmed message survives a kill of the broker"}

rabbitmq:
  depthAfterRestart:   {state: depth, at: {step: look}, want: 3,
                        why: "a confirmed message survives a kill of the broker"}

pulsar:
  backlogAfterRestart: {state: backlog, at: {step: look}, want: 3,
                        why: "a confirmed message survives a kill of the broker"}
