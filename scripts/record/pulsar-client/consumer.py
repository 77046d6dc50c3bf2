import pulsar
from work import QUEUE, work

client = pulsar.Client("pulsar://localhost:6650")
consumer = client.subscribe(QUEUE, subscription_name=QUEUE)
while True:
    message = consumer.receive()
    try:
        work(message.data().decode())
        consumer.acknowledge(message)
    except (OSError, pulsar.PulsarException):
        consumer.negative_acknowledge(message)
