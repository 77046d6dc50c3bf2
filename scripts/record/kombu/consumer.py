from kombu import Connection, Exchange, Message, Queue
from work import QUEUE, work


def handle(task: dict[str, str], message: Message) -> None:
    work(task["key"])
    message.ack()


queue = Queue(QUEUE, Exchange(QUEUE), routing_key=QUEUE)
connection = Connection("amqp://localhost")
with connection, connection.Consumer(queue, callbacks=[handle]):
    while True:
        connection.drain_events()
