"""Finishes and removes each job of a table in one transaction. "json_job.py ORDER" adds a job."""

import json
import os
import sys
import time

import psycopg

from shop import finish

TAKE = "DELETE FROM jobs WHERE id = (SELECT id FROM jobs LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING payload"

db = psycopg.connect(os.environ["PG"], autocommit=True)
if sys.argv[1:]:
    payload = json.dumps({"id": sys.argv[1]})
    db.execute("INSERT INTO jobs (payload) VALUES (%s)", [payload])
    sys.exit()

while True:
    with db.transaction():
        if job := db.execute(TAKE).fetchone():
            finish(job[0]["id"])
    if not job:
        time.sleep(1)
