"""Stores each order in an inbox with Kombu and SQLAlchemy. The main thread stands for a web server."""

import json
import os
import threading
import time
from typing import Any

from kombu.connection import Connection
from kombu.entity import Queue
from kombu.mixins import ConsumerMixin
from sqlalchemy import create_engine, exc, text

from shop import BUG

db = create_engine(os.environ["PG"].replace("postgres:", "postgresql+psycopg:"), pool_pre_ping=True)


class Worker(ConsumerMixin):
    connection = Connection(os.environ["AMQP"])
    connect_max_retries = 3 if BUG == "few-reconnects" else None  # type: ignore[assignment]

    def get_consumers(self, consumer: Any, _channel: Any) -> list[Any]:
        return [consumer(Queue("orders"), on_message=self.store, prefetch_count=1)]

    def store(self, message: Any) -> None:
        try:
            with db.begin() as tx:
                tx.execute(text("INSERT INTO inbox VALUES (:id) ON CONFLICT DO NOTHING"), json.loads(message.body))
        except (ValueError, exc.DataError):
            message.reject()
        except exc.DBAPIError as error:
            if BUG == "deadlock-is-duplicate" and "deadlock" in str(error):
                message.ack()
            else:
                time.sleep(0.2)
                message.requeue()
        else:
            message.ack()


def sweep() -> None:
    failures = 0
    while failures < 10 or BUG != "loop-ends":
        try:
            with db.begin() as tx:
                for order in tx.scalars(text("DELETE FROM inbox RETURNING id")).all():
                    tx.execute(text("INSERT INTO orders VALUES (:id) ON CONFLICT DO NOTHING"), {"id": order})
            failures = 0
        except exc.DBAPIError as error:
            print("sweep:", error.orig)
            failures += 1
        time.sleep(0.2)


for loop in Worker().run, sweep:
    threading.Thread(target=loop, daemon=True).start()
threading.Event().wait()
