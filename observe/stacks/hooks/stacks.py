"""Runs on a thread that stands before a write, and reports the stacks; see note.go.

It imports only modules that are loaded already, and must work from Python 3.6 on.
"""

import os
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import FrameType
    from typing import Any

    Stack = list[FrameType]

EVENT_LOOP = ("/asyncio/events.py", "/asyncio/base_events.py", "/asyncio/runners.py")


def callers(frame: "FrameType | None", root: "FrameType | None" = None) -> "Stack":
    """Ends at the event loop, because the line that has started the loop explains no write."""
    stack = []
    while frame and not frame.f_code.co_filename.endswith(EVENT_LOOP):
        stack.append(frame)
        if frame is root:
            break
        frame = frame.f_back
    return stack


def suspended(coroutine: "Any") -> "Stack":
    for frame, inner in ("cr_frame", "cr_await"), ("gi_frame", "gi_yieldfrom"):
        if getattr(coroutine, frame, None):
            return [*suspended(getattr(coroutine, inner)), getattr(coroutine, frame)]
    return []


def waits_for(parent: "Any", stack: "Stack", child: "Any") -> bool:
    awaited = parent._fut_waiter
    if awaited is child or child in getattr(awaited, "_children", ()):  # gather
        return True
    return any(child in children(frame) for frame in stack)


def children(frame: "FrameType") -> "Any":
    """Returns the tasks for which a function of asyncio waits."""
    code = frame.f_code
    if code.co_filename.endswith("/asyncio/taskgroups.py"):
        return getattr(frame.f_locals.get("self"), "_tasks", ())
    if code.co_filename.endswith("/asyncio/tasks.py") and code.co_name == "_wait":
        return frame.f_locals.get("fs", ())
    return [frame.f_locals.get("fut")] if code.co_name == "wait_for" else ()


def task_stacks(asyncio: "Any", here: "FrameType") -> "list[Stack]":
    """The first stack leads from here through the tasks that wait for the current task."""
    task = asyncio.current_task()
    root = getattr(task._coro, "cr_frame", None) if task else None
    own = callers(here, root)
    greenlet = sys.modules.get("greenlet")
    if task and greenlet and greenlet.getcurrent().parent:  # as in SQLAlchemy
        own += callers(greenlet.getcurrent().parent.gr_frame, root)
    others = {t: suspended(t._coro) for t in asyncio.all_tasks() if t is not task}
    while task:
        task = next((t for t, stack in others.items() if waits_for(t, stack, task)), None)
        own += others.pop(task, [])
    return [own, *others.values()]


def describe(frame: "FrameType") -> str:
    file = frame.f_code.co_filename
    if not os.path.isabs(file) and os.path.isfile(file):
        file = os.path.abspath(file)
    return f"{frame.f_lineno} {file}\n"


def report() -> None:
    here = sys._getframe(1)
    asyncio = sys.modules.get("asyncio")
    if asyncio and hasattr(asyncio, "current_task") and asyncio._get_running_loop():
        stacks = task_stacks(asyncio, here)
    else:
        stacks = [callers(here)]
    threads = [callers(frame) for frame in sys._current_frames().values()]
    stacks += [stack for stack in threads if here not in stack]
    text = "\n".join("".join(map(describe, stack)) for stack in stacks)
    threads.clear()  # a cycle would keep the variables of the program alive, and its files open
    with open(os.devnull, "wb", buffering=0) as null:
        null.write(os.fsencode("mqlab python\n" + text))


report()
