"""Consumes in a thread. The main thread stands for a health check that always says "ok"."""

import threading

from rabbit import consume
from shop import finish

threading.Thread(target=consume, args=[finish], daemon=True).start()
threading.Event().wait()
