from confluent_kafka import Consumer
from done import RIGHT, work

# The naive consumer keeps the default: an automatic commit every five seconds.
consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "workers",
                     "auto.offset.reset": "earliest", "enable.auto.commit": not RIGHT})
consumer.subscribe(["tasks"])
while True:
    message = consumer.poll(1.0)
    if message is None or message.error():
        continue
    work(message.value())
    if RIGHT:
        consumer.commit(message, asynchronous=False)
