"""Takes jobs from a table. A job whose work fails stays there in the state "failed"."""

import os
import time
from pathlib import Path

import psycopg

db = psycopg.connect(os.environ["PG"], autocommit=True)
CLAIM = """UPDATE jobs SET state = 'running', since = now() WHERE id = (
    SELECT id FROM jobs WHERE state = 'new' OR state = 'running' AND since < now() - interval '1 minute'
    LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id, name"""

while True:
    job = db.execute(CLAIM).fetchone()
    if job is None:
        time.sleep(0.2)
        continue
    try:
        Path("done", job[1]).touch()
    except OSError:
        db.execute("UPDATE jobs SET state = 'failed' WHERE id = %s", job[:1])
    else:
        db.execute("UPDATE jobs SET state = 'done' WHERE id = %s", job[:1])
