# The second kill aims at later and later polls of the relay. The probe is slow, so that one of the
# kills falls into the last look of its fault.
product: kafka
summary: a second kill at the very end of a fault
destination: {topic: orders}
message: '{"event_id":"created-order-{n}","type":"created","order_id":"order-{n}","sku":"mug","qty":1}'
consumer: {group: stock}
timeout: 12s
test:
  command: [./stock]
  create: [stock-events, orders.dlq]
  env: ["KAFKA=${broker.host}:${broker.port}"]
  probe: "exec: sleep 0.6; psql -At $PG -c 'SELECT order_id FROM movements'"
  faults:
    - {name: poll 3, halt: {before: ack}, then: {before: begin, nth: 3}}
    - {name: poll 4, halt: {before: ack}, then: {before: begin, nth: 4}}
    - {name: poll 5, halt: {before: ack}, then: {before: begin, nth: 5}}
    - {name: poll 6, halt: {before: ack}, then: {before: begin, nth: 6}}
    - {name: poll 7, halt: {before: ack}, then: {before: begin, nth: 7}}
    - {name: poll 8, halt: {before: ack}, then: {before: begin, nth: 8}}
    - {name: poll 9, halt: {before: ack}, then: {before: begin, nth: 9}}
    - {name: poll 10, halt: {before: ack}, then: {before: begin, nth: 10}}
    - {name: poll 11, halt: {before: ack}, then: {before: begin, nth: 11}}
    - {name: poll 12, halt: {before: ack}, then: {before: begin, nth: 12}}
