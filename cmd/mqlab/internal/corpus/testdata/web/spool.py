"""Stores a request, answers, and does the work later. A job that fails is kept for the operator."""

import contextlib
import os
import threading
import time

from hook import serve
from shop import finish


def run_jobs() -> None:
    while True:
        for job in os.listdir("spool"):
            with contextlib.suppress(OSError):  # the job stays in the spool
                try:
                    finish(job)
                except OSError:
                    os.rename(f"spool/{job}", f"failed/{job}")
                else:
                    os.remove(f"spool/{job}")
        time.sleep(0.2)


threading.Thread(target=run_jobs, daemon=True).start()
serve(lambda order: open(f"spool/{os.path.basename(order)}", "w").close())
