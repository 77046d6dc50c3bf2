received:           {count: {status: received}, in: [consumer], want: 4}
repeats:            {repeats: messageId, in: [consumer], want: 1}
failed:             {count: {status: business_failed, aggregateId: order-1001, requeued: true}, in: [consumer], want: 1}
effects:            {effects: {status: effect_done}, want: 4}
unanswered:         {effects: {status: effect_done, aggregateId: order-1001, answer: cut}, want: 1}
effectsOfOrder1001: {effects: {status: effect_done, aggregateId: order-1001}, want: 2}
business_rows:      {last: business_rows, in: [inspect-db], want: 3}
account:            {account: keys, want: {doubled: [order-1001]}}
<left>After:        {state: left, at: end, want: 0}
consumer.exitCode:  {exit: consumer, want: 0}
