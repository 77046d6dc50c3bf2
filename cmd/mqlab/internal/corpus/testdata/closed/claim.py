"""Claims each job of a table in a single statement. The job and its work are then committed together."""

import os
import time

import psycopg

from shop import BUG

UNLOCKED = "SELECT id FROM jobs WHERE state = 'queued' ORDER BY id LIMIT 1"
CANDIDATE = UNLOCKED if BUG else UNLOCKED + " FOR UPDATE SKIP LOCKED"
CLAIM = f"UPDATE jobs SET state = 'taken', taken_at = now() WHERE id = ({CANDIDATE}) RETURNING id, payload->>'id'"
RECLAIM = "UPDATE jobs SET state = 'queued' WHERE state = 'taken' AND taken_at < now() - interval '30 minutes'"

db = psycopg.connect(os.environ["PG"], autocommit=True)
while True:
    if job := db.execute(CLAIM).fetchone():
        with db.transaction():
            db.execute("INSERT INTO shipments VALUES (%s)", [job[1]])
            db.execute("UPDATE jobs SET state = 'done' WHERE id = %s", [job[0]])
    else:
        db.execute(RECLAIM)
        time.sleep(1)
