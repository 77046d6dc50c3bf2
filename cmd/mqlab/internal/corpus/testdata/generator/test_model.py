"""Tests the model with handlers that are written by hand, so that it does not depend on the generator."""

import textwrap
import unittest

from .model import counterexample

FRAME = """
import json, time, pika, {library}
from pathlib import Path
from urllib.request import Request, urlopen

db = {library}.connect("shop")
db.execute("CREATE TABLE IF NOT EXISTS seen (id text PRIMARY KEY)")
db.execute("CREATE TABLE IF NOT EXISTS sums (name text PRIMARY KEY, n)")
db.commit()
channel = pika.BlockingConnection(None).channel()
channel.queue_declare("orders", durable=True, arguments={arguments})

def mark(key): return db.execute("INSERT INTO seen VALUES (?) ON CONFLICT DO NOTHING", [key]).rowcount
def add(): db.execute("INSERT INTO sums VALUES ('a', 1) ON CONFLICT DO UPDATE SET n = n + 1")
def put(n): db.execute("INSERT INTO sums VALUES ('a', ?) ON CONFLICT DO UPDATE SET n = excluded.n", [n])
def get(lock=""): return (db.execute("SELECT n FROM sums" + lock).fetchone() or [0])[0]
def create(): db.execute("INSERT INTO sums VALUES ('a', 0) ON CONFLICT DO NOTHING")
def post(headers): urlopen(Request("pay", body, headers), timeout=1)
def ack(): channel.basic_ack(method.delivery_tag)

for method, properties, body in channel.consume("orders"):
    order = json.loads(body)["id"]
{handler}
"""
REJECT = """
try: post({"Idempotency-Key": order})
except OSError: channel.basic_nack(method.delivery_tag, requeue=False)
else: ack()
"""
RETRY = """
for attempt in range(5):
    try: post({"Idempotency-Key": order}); break
    except OSError: time.sleep(1)
ack()
"""
APPEND = """
ledger = Path("ledger")
if not ledger.exists() or order not in ledger.read_text():
    with ledger.open("a") as file: file.write(order + "\\n")
ack()
"""
RACE = "if mark(order): put(get() + 1)\ndb.commit(); ack()"


def check(handler: str, library: str = "psycopg", arguments: str = "{}") -> str:
    return counterexample(FRAME.format(handler=textwrap.indent(handler, "    "), library=library, arguments=arguments))


class ModelTest(unittest.TestCase):
    def test_finds_defects(self) -> None:
        for handler, expected in {
            "add(); db.commit(); ack()": r'crash before "ack".*sums has \[\(.a., 2\)\]',
            "ack(); mark(order); db.commit()": r"crash before .*seen has \[\]",
            "mark(order); db.commit(); put(1); ack()": "a write to sums is never committed",
            "mark(order); db.commit()": "never acknowledged",
            "if mark(properties.message_id): add()\ndb.commit(); ack()": "a resend with a new ID",
            "if mark(order):\n  if not get(): create(); db.commit()\n  add()\ndb.commit(); ack()": r"\(.a., 0\)",
            "if mark(order):\n  late = get()\n  if late: db.commit()\n  put(time.time())\ndb.commit(); ack()": "sums",
            "if not Path(order).exists(): Path(order).write_text('x')\nack()": 'crash before "write order-1"',
            "if mark(order): db.commit(); channel.basic_publish('', 'q', order, None, True)\nack()": "events has",
            "post({}); ack()": "calls has",
            REJECT: 'an error at "POST pay"',
            RETRY: 'an outage at "POST pay"',
            RACE: "a second instance",
            APPEND: 'a second instance while the first waits before "(read|open|write) ledger"',
        }.items():
            with self.subTest(handler):
                self.assertRegex(check(handler), expected)

    def test_passes_right_handlers(self) -> None:
        for handler in [
            "if mark(order): create(); put(get(' FOR UPDATE') + 1)\ndb.commit(); ack()",
            "if mark(order): put(time.time())\ndb.commit(); ack()",
            "channel.basic_publish('', 'q', order, None, True); Path(order).write_text('x'); ack()",
        ]:
            with self.subTest(handler):
                self.assertEqual(check(handler), "")

    def test_a_dead_letter_is_no_loss(self) -> None:
        self.assertEqual(check(REJECT, arguments="{'x-dead-letter-exchange': ''}"), "")

    def test_a_race_on_local_files_is_only_a_condition(self) -> None:
        handler = "n = get()\nif mark(order): put(n + 1)\ndb.commit(); ack()"
        self.assertIn("a second instance", check(handler))
        self.assertEqual(check(handler, library="sqlite3"), "")

    def test_a_mistake_in_the_program_is_no_verdict(self) -> None:
        with self.assertRaises(NameError):
            check("acknowledge()")
