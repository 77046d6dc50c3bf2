"""A producer with a bug: it stores an account, and then publishes its event."""

import pika
import psycopg
from flask import Flask

DATABASE = "postgres://postgres@localhost/postgres"
app = Flask(__name__)
with psycopg.connect(DATABASE) as setup:
    setup.execute("CREATE TABLE IF NOT EXISTS accounts (name text PRIMARY KEY)")


@app.post("/accounts/<name>")
def sign_up(name: str) -> str:
    with psycopg.connect(DATABASE, autocommit=True) as db:
        db.execute("INSERT INTO accounts VALUES (%s) ON CONFLICT DO NOTHING", [name])
    with pika.BlockingConnection(pika.ConnectionParameters("localhost")) as broker:
        channel = broker.channel()
        channel.confirm_delivery()
        channel.basic_publish("", "welcome", name, pika.BasicProperties(delivery_mode=2))
    return "created"


app.run(port=8081)
