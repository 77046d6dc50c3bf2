"""Stores an invoice, and tells the shop about it with a webhook."""

import os
import threading
import time
import urllib.request

from hook import serve
from shop import BUG, database

database("invoices (body PRIMARY KEY, sent)")


def relay() -> None:
    db = database(autocommit=True)
    due: dict[str, float] = {}
    while True:
        time.sleep(0.1)
        waiting = [body for (body,) in db.execute("SELECT body FROM invoices WHERE NOT sent ORDER BY rowid")]
        for body in waiting[:1] if BUG else waiting:
            try:
                if due.get(body, 0) < time.monotonic():
                    urllib.request.urlopen(os.environ["SHOP"], body.encode(), timeout=5).close()
                    db.execute("UPDATE invoices SET sent = 1 WHERE body = ?", [body])
            except Exception:
                due[body] = time.monotonic() + 1


threading.Thread(target=relay, daemon=True).start()
serve(lambda body: database(autocommit=True).execute("INSERT OR IGNORE INTO invoices VALUES (?, 0)", [body]))
