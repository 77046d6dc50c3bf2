"""Makes the start of a program slow enough for forks."""

import time

while time.process_time() < 1.2:
    pass
