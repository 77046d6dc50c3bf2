"""A webhook with a bug: it stores the state that the payment provider has reported last."""

import psycopg
from flask import Flask, request

DATABASE = "postgres://postgres@localhost/postgres"
app = Flask(__name__)
with psycopg.connect(DATABASE) as setup:
    setup.execute("CREATE TABLE IF NOT EXISTS payments (id text PRIMARY KEY, state text)")


@app.post("/webhook")
def accept() -> str:
    event = request.get_json(force=True)
    with psycopg.connect(DATABASE, autocommit=True) as db:
        db.execute("UPDATE payments SET state = %(state)s WHERE id = %(id)s", event)
    return "ok"


app.run(port=8082)
