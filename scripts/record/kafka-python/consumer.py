from kafka import KafkaConsumer
from work import QUEUE, work

for message in KafkaConsumer(QUEUE, group_id=QUEUE):
    work(message.value.decode())
