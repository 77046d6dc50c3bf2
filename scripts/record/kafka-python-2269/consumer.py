from kafka import KafkaConsumer
from work import FIXED, QUEUE, work

consumer = KafkaConsumer(
    QUEUE,
    group_id=QUEUE,
    enable_auto_commit=False,
    auto_offset_reset="earliest" if FIXED else "latest",
)
for message in consumer:
    work(message.value.decode())
    consumer.commit()
