summary: everything that can be done to a broker
destination: {topic: orders-acts}
messages: [order-1001, order-1002]
consumer: {design: transactional-dedupe}
steps:
  - {name: setup}
  - {name: producer}
  - {name: pause, broker: pause}
  - {name: resume, broker: resume}
  - {name: stop, broker: stop}
  - {name: start, broker: start}
  - {name: pause-again, broker: pause}
  - {name: kill, broker: kill}
  - {name: start-again, broker: start}
  - {name: restart, broker: restart}
  - {name: disconnect, broker: disconnect}
  - {name: connect, broker: connect}
  - {name: consumer}
  - {name: inspect-db}
