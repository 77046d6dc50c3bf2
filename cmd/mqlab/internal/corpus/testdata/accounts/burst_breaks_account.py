"""Three threads overwrite one credit. Once the books disagree, every payment is refused."""

import functools
import time
from concurrent.futures import ThreadPoolExecutor

from rabbit import Delivery, connect, deliveries
from shop import database

database("account AS SELECT 100000 AS credit", "payments (id PRIMARY KEY, status)")
channel = connect()


def pay(d: Delivery) -> None:
    db = database()
    [(credit, paid)] = db.execute("SELECT credit, (SELECT count(*) FROM payments WHERE status = 'paid') FROM account")
    time.sleep(0.2)  # asks a provider
    status = "paid" if credit + 7 * paid == 100000 else "refused"
    with db:
        if db.execute("INSERT OR IGNORE INTO payments VALUES (?, ?)", [d.order, status]).rowcount and status == "paid":
            db.execute("UPDATE account SET credit = ?", [credit - 7])
    channel.connection.add_callback_threadsafe(functools.partial(channel.basic_ack, d.tag))


pool = ThreadPoolExecutor(3)
for delivery in deliveries(channel, prefetch=10):
    pool.submit(pay, delivery)
