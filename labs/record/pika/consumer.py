import pika
from work import QUEUE, work

channel = pika.BlockingConnection().channel()
channel.queue_declare(QUEUE, durable=True)
for method, _, body in channel.consume(QUEUE):
    work(body.decode())
    channel.basic_ack(method.delivery_tag)
