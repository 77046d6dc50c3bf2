"""Stores each delivery as a sale. The address of the database is only in the file that the argument names."""

import sys
from pathlib import Path

import psycopg

from rabbit import consume

db = psycopg.connect(Path(sys.argv[1]).read_text().strip(), autocommit=True)
consume(lambda order: db.execute("INSERT INTO sales VALUES (%s)", [order]))
