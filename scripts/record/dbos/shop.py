"""A webhook that starts a workflow of two transactions. The tables have no unique key, so only DBOS stops a repeat."""

import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import sqlalchemy
from dbos import DBOS, SetWorkflowID, SQLAlchemyDatasource

DATABASE = "postgres:unused@127.0.0.1:5432/postgres"
DBOS(config={"name": "shop", "system_database_url": f"postgresql://{DATABASE}", "enable_otlp": False})
shop = SQLAlchemyDatasource.create(f"postgresql+psycopg://{DATABASE}")


@shop.transaction()
def insert(table: str, order: str) -> None:
    shop.sql_session().execute(sqlalchemy.text(f"INSERT INTO {table} VALUES (:id)"), {"id": order})


@DBOS.workflow()
def fulfil(order: str) -> None:
    insert("paid", order)
    insert("shipped", order)


class Orders(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        order = self.rfile.read(int(self.headers["Content-Length"])).decode()
        with SetWorkflowID(order):
            DBOS.start_workflow(fulfil, order)
        self.send_response(204)
        self.end_headers()


DBOS.launch()
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Orders).serve_forever()
