"""A webhook that reserves a seat for each order, with Flask and SQLAlchemy."""

import os

from flask import Flask, request
from sqlalchemy import column, create_engine, table
from sqlalchemy.dialects.postgresql import insert
from waitress import serve

app = Flask(__name__)
engine = create_engine(os.environ["PG"].replace("postgres://", "postgresql+psycopg://"), pool_pre_ping=True)
reservations = table("reservations", column("order_id"))


@app.post("/orders")
def reserve() -> tuple[str, int]:
    with engine.begin() as db:
        db.execute(insert(reservations).values(order_id=request.get_json()["id"]).on_conflict_do_nothing())
    return "", 204


serve(app, host="127.0.0.1", port=int(os.environ["HTTP_PORT"]))
