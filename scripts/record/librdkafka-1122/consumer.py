from confluent_kafka import Consumer
from work import FIXED, QUEUE, work

consumer = Consumer(
    {
        "bootstrap.servers": "localhost:9092",
        "group.id": QUEUE,
        "auto.offset.reset": "earliest",
        "auto.commit.interval.ms": 500,  # shortens the test
        "enable.auto.commit": not FIXED,
    }
)
consumer.subscribe([QUEUE])
while True:
    message = consumer.poll(1)
    if message is None or message.error():
        continue
    work(message.value().decode())
    if FIXED:
        consumer.commit(message, asynchronous=False)
