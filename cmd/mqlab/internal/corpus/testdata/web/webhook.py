"""Turns a cart into a purchase when the payment provider calls."""

import contextlib
import os

import flask
import psycopg2

from shop import BUG

app = flask.Flask(__name__)


@app.post("/")
def captured() -> str:
    cart = flask.request.get_json(force=True)["id"]
    with contextlib.closing(psycopg2.connect(os.environ["PG"])) as db:
        sql = db.cursor()
        if BUG == "no-event-id":
            db.autocommit = True
            sql.execute("SELECT 1 FROM purchases WHERE cart = %s", [cart])
            is_new = sql.rowcount == 0
        else:
            sql.execute("INSERT INTO events VALUES (%s) ON CONFLICT DO NOTHING", [cart])
            is_new = sql.rowcount == 1
        if is_new:
            sql.execute("INSERT INTO purchases VALUES (%s)", [cart])
            sql.execute("INSERT INTO payments VALUES (%s)", [cart])
            db.commit()
    return "ok"


app.run("127.0.0.1", int(os.environ["HTTP_PORT"]))
