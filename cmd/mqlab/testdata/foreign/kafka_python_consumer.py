from kafka import KafkaConsumer
from done import RIGHT, work

# The naive consumer keeps the default: an automatic commit every five seconds.
consumer = KafkaConsumer("tasks", group_id="workers", bootstrap_servers="localhost:9092",
                         auto_offset_reset="earliest", enable_auto_commit=not RIGHT)
for message in consumer:
    work(message.value)
    if RIGHT:
        consumer.commit()
