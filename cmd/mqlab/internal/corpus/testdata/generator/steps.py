"""The steps of a handler, as source. Their SQL runs on SQLite and, with other placeholders, on PostgreSQL."""

from typing import NamedTuple


class Step(NamedTuple):
    function: str
    body: str
    schema: tuple[str, ...] = ()  # empty if the step does not use the database


def table(definition: str) -> tuple[str]:
    return (f"CREATE TABLE IF NOT EXISTS {definition}",)


SEEN = table("seen (id text PRIMARY KEY)")
MARK = 'return bool(db.execute("INSERT INTO seen VALUES (?) ON CONFLICT DO NOTHING", [order["id"]]).rowcount)'
LOOK_AND_MARK = """
if db.execute("SELECT 1 FROM seen WHERE id = ?", [order["id"]]).fetchone():
    return False
db.execute("INSERT INTO seen VALUES (?)", [order["id"]])
return True
"""
MARKERS = {
    "marker": Step("mark", MARK, SEEN),
    "marker after a query": Step("mark", LOOK_AND_MARK, SEEN),
    "marker without a key": Step("mark", LOOK_AND_MARK, table("seen (id text)")),
    "marker of the message ID": Step("mark", MARK.replace('"id"', '"message_id"'), SEEN),
}

PAY = """
payment = [order["id"], order["amount"], time.time()]
db.execute("INSERT INTO payments VALUES (?, ?, ?)%s", payment)
"""
PAYMENTS = "payments (id text%s, amount integer, paid_at double precision)"
TOTALS = (
    *table("totals (name text PRIMARY KEY, amount integer)"),
    "INSERT INTO totals VALUES ('sales', 0) ON CONFLICT DO NOTHING",
)
ADD = """db.execute("UPDATE totals SET amount = amount + ? WHERE name = 'sales'", [order["amount"]])"""
READ_AND_ADD = """
(amount,) = db.execute("SELECT amount FROM totals WHERE name = 'sales'%s").fetchone()
db.execute("UPDATE totals SET amount = ? WHERE name = 'sales'", [amount + order["amount"]])
"""
RENEW = """
db.execute(
    "INSERT INTO licences VALUES (?, ?) ON CONFLICT (customer) DO UPDATE SET valid_until = excluded.valid_until",
    [order["customer"], time.time() + 30 * 86400],
)
"""
EXTEND = """
db.execute(
    "INSERT INTO plans VALUES (?, ?) ON CONFLICT (customer) DO UPDATE SET paid_until = plans.paid_until + ?",
    [order["customer"], time.time() + %s, %s],
)
"""
PLANS = table("plans (customer text PRIMARY KEY, paid_until double precision)")
CREDIT = """
if not db.execute("SELECT 1 FROM wallets WHERE customer = ?", [order["customer"]]).fetchone():
    db.execute("INSERT INTO wallets VALUES (?, 0) ON CONFLICT DO NOTHING", [order["customer"]])%s
db.execute("UPDATE wallets SET points = points + 10 WHERE customer = ?", [order["customer"]])
"""
WALLETS = "wallets (customer text%s, points integer)"
REFRESH = """
(count,) = db.execute("SELECT count(*) FROM payments").fetchone()
db.execute(
    "INSERT INTO summary VALUES ('payments', ?) ON CONFLICT (name)"
    " DO UPDATE SET n = excluded.n WHERE summary.n < excluded.n",
    [count],
)
"""
RECEIPT = """
receipt = Path(f"receipt-{order['id']}.txt")
%sreceipt.write_text(f"{order['customer']} has paid {order['amount']}\\n")
"""
APPEND = """
ledger, line = Path("%s"), f"{order['id']},{order['amount']}\\n"
%swith ledger.open("a") as file:
    file.write(line)
"""
IF_LISTED = "if ledger.exists() and line in ledger.read_text():\n    return\n"
PUBLISH = """
event = json.dumps({"paid": order["id"]})
channel.basic_publish("", "shipments", event, pika.BasicProperties(delivery_mode=2), mandatory=True)
"""
CHARGE = """
body = json.dumps({"order": order["id"], "amount": order["amount"]}).encode()
urlopen(Request("http://pay.example/charges", body%s), timeout=10).close()
"""

# The first word of a name is the step's family. A program has at most one step of each family.
STEPS = {
    "row": Step("add_payment", PAY % "", table(PAYMENTS % "")),
    "row with a key": Step("add_payment", PAY % " ON CONFLICT DO NOTHING", table(PAYMENTS % " PRIMARY KEY")),
    "total": Step("add_sale", ADD, TOTALS),
    "total read with a lock": Step("add_sale", READ_AND_ADD % " FOR UPDATE", TOTALS),
    "total read without a lock": Step("add_sale", READ_AND_ADD % "", TOTALS),
    "time set": Step("renew", RENEW, table("licences (customer text PRIMARY KEY, valid_until double precision)")),
    "time extended by minutes": Step("extend", EXTEND % (300, 300), PLANS),
    "time extended by a month": Step("extend", EXTEND % ("30 * 86400", "30 * 86400"), PLANS),
    "get-or-create": Step("credit", CREDIT % "", table(WALLETS % " PRIMARY KEY")),
    "get-or-create with a commit": Step("credit", CREDIT % "\n    db.commit()", table(WALLETS % " PRIMARY KEY")),
    "get-or-create without a key": Step("credit", CREDIT % "", table(WALLETS % "")),
    "summary": Step("refresh_summary", REFRESH, table("summary (name text PRIMARY KEY, n integer)")),
    "file": Step("write_receipt", RECEIPT % ""),
    "file unless it exists": Step("write_receipt", RECEIPT % "if not receipt.exists():\n    "),
    "file with a line if missing": Step("add_line", APPEND % ("ledger.csv", IF_LISTED)),
    "file with a line": Step("add_line", APPEND % ("ledger.csv", "")),
    "event": Step("announce", PUBLISH),
    "call": Step("charge", CHARGE % ', {"Idempotency-Key": order["id"]}'),
    "call without a key": Step("charge", CHARGE % ""),
    "call with a random key": Step("charge", CHARGE % ', {"Idempotency-Key": str(uuid.uuid4())}'),
}
