from confluent_kafka import Consumer
from work import QUEUE, work

settings = {
    "bootstrap.servers": "localhost",
    "group.id": QUEUE,
    "auto.offset.reset": "earliest",
}
consumer = Consumer(settings)
consumer.subscribe([QUEUE])
while True:
    message = consumer.poll(1.0)
    if message is not None and not message.error():
        work(message.value().decode())
