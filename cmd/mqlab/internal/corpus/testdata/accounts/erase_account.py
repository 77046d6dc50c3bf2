"""Erases a user with their sessions, which no declared key links to the user."""

from rabbit import consume
from shop import BUG, database

db = database("users (id INTEGER PRIMARY KEY AUTOINCREMENT, name)", "sessions (user)", autocommit=True)


def erase(name: str) -> None:
    for user in db.execute("SELECT id FROM users WHERE name = ?", [name]).fetchall():
        steps = ["DELETE FROM sessions WHERE user = ?", "DELETE FROM users WHERE id = ?"]
        for step in reversed(steps) if BUG else steps:
            db.execute(step, user)


consume(erase)
