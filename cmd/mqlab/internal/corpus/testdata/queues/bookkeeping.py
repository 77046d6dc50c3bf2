"""Like most frameworks, notes the start and the end of each task. The task only logs its error."""

import os

import psycopg2

from rabbit import consume

db = psycopg2.connect(os.environ["PG"])


def transaction(statement: str, order: str) -> None:
    global db
    if db.closed:
        db = psycopg2.connect(os.environ["PG"])
    with db, db.cursor() as sql:
        sql.execute(statement, [order])


def run_task(order: str) -> None:
    transaction("INSERT INTO task_runs VALUES (%s, 'started') ON CONFLICT DO NOTHING", order)
    try:
        transaction("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", order)
    except psycopg2.Error as error:
        print("cannot store the order:", error)
    transaction("UPDATE task_runs SET state = 'ended' WHERE id = %s", order)


consume(run_task)
