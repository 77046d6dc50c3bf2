import asyncio, os, queue, select, threading, time

pipe, _ = os.pipe()


def get():
    try:
        queue.Queue().get(timeout=3600)
    except queue.Empty:
        pass


def poll():
    p = select.poll()
    p.register(pipe)
    p.poll(3600_000)


def child():
    if os.fork() == 0:
        time.sleep(3600)
        os._exit(0)
    os.wait()


for name, wait in {
    "event": lambda: threading.Event().wait(3600),
    "sleep": lambda: time.sleep(3600),
    "queue": get,
    "select": lambda: select.select([pipe], [], [], 3600),
    "poll": poll,
    "asyncio": lambda: asyncio.run(asyncio.sleep(3600)),
    "child": child,
}.items():
    monotonic, wall = time.monotonic(), time.time()
    print("waiting")
    wait()
    print(name, int(time.monotonic() - monotonic), int(time.time() - wall))
