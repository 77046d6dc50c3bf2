"""Writes the program for a design.

The frame is right under the hazards that the model lacks: its queues are durable, its events are confirmed, it rejects
a malformed message, and a signal or an error of the broker ends it.
"""

import re
import textwrap

from .design import Design
from .steps import MARKERS, STEPS, Step

# A program has an import if its code has the name.
IMPORTS = {
    **{f"{name}.": f"import {name}" for name in ("json", "logging", "os", "sqlite3", "time", "uuid")},
    "closing(": "from contextlib import closing",
    "Path(": "from pathlib import Path",
    "urlopen(": "from urllib.request import Request, urlopen",
    "pika.": "\nimport pika",
    "psycopg.": "import psycopg",
}
RETRY = """
for attempt in range(1, 4):
    try:
        return work(*arguments)
    except ERRORS as error:
        logging.warning("attempt %d has failed: %s", attempt, error)
"""
PARSE = """
try:
    order = json.loads(body)
except ValueError:
    channel.basic_reject(method.delivery_tag, requeue=False)
    continue
"""


def block(head: str, *body: str) -> str:
    return head + "\n" + textwrap.indent(lines(*body), "    ")


def lines(*parts: str) -> str:
    return "\n".join(part.strip("\n") for part in parts if part)


def definition(step: Step) -> str:
    return block(f"def {step.function}({'db, ' if step.schema else ''}order):", step.body)


def call(name: str) -> str:
    if name == "commit":
        return "db.commit()"
    return f"{STEPS[name].function}({'db, ' if STEPS[name].schema else ''}order)"


def outside(d: Design, names: list[str], orders: str) -> str:
    """Returns the calls of steps outside the transaction. Each write gets a commit of its own."""
    calls = []
    for name in names:
        step = STEPS[name]
        if name == d.retried:
            calls.append(f"retry({'transact, ' if step.schema else ''}{step.function}, order)")
        else:
            forgotten = not d.last_commit and name == d.after[-1]
            calls += [call(name), "db.commit()" if step.schema and not forgotten else ""]
    return block(f"for order in {orders}:", *calls) if calls and d.batch else lines(*calls)


def transaction(d: Design) -> str:
    work = lines(*map(call, d.inside))
    if not d.batch:
        if d.if_new:
            return lines(
                "new = mark(db, order)", block("if new:", work, "db.commit()", outside(d, d.if_new, "")), "db.commit()"
            )
        return lines(block("if mark(db, order):", work or "pass") if d.marker else work, "db.commit()")
    skip = block("if not mark(db, order):", "break" if d.batch == "until a duplicate" else "continue")
    loop = block("for order in orders:", skip if d.marker else "", work, "new.append(order)" if d.if_new else "")
    return lines("new = []" if d.if_new else "", loop, "db.commit()", outside(d, d.if_new, "new"))


def keeps_connection(d: Design) -> bool:
    """A program that lives through an error needs a new connection afterwards."""
    return d.one_connection and d.on_error == "exit" and d.retried != "handler"


def handler(d: Design) -> str:
    body = lines(outside(d, d.before, "orders"), transaction(d), outside(d, d.after, "orders"))
    if not keeps_connection(d):
        body = block("with closing(connect()) as db:", body)
    return block(f"def handle({'orders' if d.batch else 'order'}):", body)


def settle(d: Design) -> str:
    """Returns the code that calls the handler, and answers the broker."""
    tag = "last, multiple=True" if d.batch else "method.delivery_tag"
    ack, run = f"channel.basic_ack({tag})", "retry(handle, %s)" if d.retried == "handler" else "handle(%s)"
    if d.batch == "acknowledged after their first order":
        return lines(run % "batch[:1]", ack, block("if batch[1:]:", run % "batch[1:]"))
    work = run % ("batch" if d.batch else "order")
    if d.on_error == "exit":
        return lines(ack if d.ack == "first" else "", work, ack if d.ack == "last" else "")
    attempt = lines(block("try:", work), block("except ERRORS as error:", 'logging.warning("failed: %s", error)'))
    if d.on_error == "swallow":
        return lines(attempt, ack)
    requeue = d.on_error == "requeue"
    refusal = lines("time.sleep(1)" if requeue else "", f"channel.basic_nack({tag}, requeue={requeue})")
    return lines(attempt, textwrap.indent(refusal, "    "), block("else:", ack))


def loop(d: Design) -> str:
    options = (", auto_ack=True" if d.ack == "automatic" else "") + (", inactivity_timeout=0.2" if d.batch else "")
    head = f'for method, properties, body in channel.consume("orders"{options}):'
    parse = lines(PARSE, 'order["message_id"] = properties.message_id' if "message ID" in d.marker else "")
    if not d.batch:
        return block(head, parse, settle(d))
    collect = block("if method:", parse, "batch.append(order)", "last = method.delivery_tag")
    flush = block("if batch and (not method or len(batch) == 10):", settle(d), "batch = []")
    return lines("batch = []", block(head, collect, flush))


def start(d: Design, steps: list[Step]) -> str:
    schema = ["PRAGMA journal_mode = WAL"] if "WAL" in d.database else []
    schema += [statement for step in steps for statement in step.schema]
    create = lines(*(f'db.execute("{statement}")' for statement in schema), "db.commit()")
    dead_letters = '{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders.dead"}'
    keeps, announces = d.on_error == "dead-letter", "event" in d.steps()
    return lines(
        lines("db = connect()", create) if keeps_connection(d) else block("with closing(connect()) as db:", create),
        'channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP"])).channel()',
        f'channel.queue_declare("orders.dead", durable=True)\ndead_letters = {dead_letters}' if keeps else "",
        f'channel.queue_declare("orders", durable=True{", arguments=dead_letters" if keeps else ""})',
        'channel.queue_declare("shipments", durable=True)\nchannel.confirm_delivery()' if announces else "",
        "channel.basic_qos(prefetch_count=10)",
    )


def helpers(d: Design) -> list[str]:
    postgres = d.database == "PostgreSQL"
    connect = 'psycopg.connect("postgres://app@127.0.0.1/app")' if postgres else 'sqlite3.connect("shop.db")'
    parts = [block("def connect():", f"return {connect}")]
    if d.retried or d.on_error != "exit":
        parts.insert(0, f"ERRORS = ({'psycopg' if postgres else 'sqlite3'}.Error, OSError)")
    if d.retried:
        wait = lines("" if d.gives_up else block("if attempt == 3:", "raise"), "time.sleep(0.2 * attempt)")
        parts.append(block("def retry(work, *arguments):", RETRY, textwrap.indent(wait, " " * 8)))
    if d.retried == "summary":
        body = block("with closing(connect()) as db:", "step(db, order)", "db.commit()")
        parts.append(block("def transact(step, order):", body))
    return parts


def source(d: Design) -> str:
    steps = ([MARKERS[d.marker]] if d.marker else []) + [STEPS[name] for name in d.steps()]
    code = "\n\n\n".join([*helpers(d), *map(definition, steps), handler(d), lines(start(d, steps), loop(d))])
    code = code.replace("?", "%s") if d.database == "PostgreSQL" else code.replace(" FOR UPDATE", "")
    imports = "\n".join(line for name, line in IMPORTS.items() if re.search(r"\b" + re.escape(name), code))
    return f'"""{textwrap.fill(str(d), 114)}"""\n\n{imports}\n\n\n{code}\n'
