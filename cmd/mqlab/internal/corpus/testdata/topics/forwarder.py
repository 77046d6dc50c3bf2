"""Forwards each record and commits its position in one Kafka transaction."""

from confluent_kafka import Consumer, Producer
from settings import CONSUMER, PRODUCER

consumer = Consumer(CONSUMER | {"isolation.level": "read_committed"})
producer = Producer(PRODUCER | {"transactional.id": "forwarder", "metadata.recovery.strategy": "none"})
producer.init_transactions()
consumer.subscribe(["orders"])
while True:
    if (record := consumer.poll(0.5)) is None or record.error():
        continue
    producer.begin_transaction()
    producer.produce("shipping", b"ship " + (record.value() or b""))
    producer.send_offsets_to_transaction(consumer.position(consumer.assignment()), consumer.consumer_group_metadata())
    producer.commit_transaction()
