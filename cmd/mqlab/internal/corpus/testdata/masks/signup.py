"""Creates an account with a value that is random, but looks like no usual ID. SECRET selects the kind."""

import base64
import hashlib
import os
import secrets
import sqlite3
import string
import uuid

import rabbit

db = sqlite3.connect("shop.db")
db.execute("CREATE TABLE IF NOT EXISTS accounts (id text PRIMARY KEY, secret)")
db.execute("CREATE TABLE IF NOT EXISTS welcomes (secret)")


def salted_hash() -> str:
    salt = os.urandom(16)
    digest = hashlib.pbkdf2_hmac("sha256", b"initial", salt, 100)
    return "$pbkdf2$100$" + "$".join(base64.b64encode(part, b"./").decode().rstrip("=") for part in (salt, digest))


def new_secret() -> str | bytes:
    match os.environ["SECRET"]:
        case "binary":
            return uuid.uuid4().bytes
        case "hash":
            return salted_hash()
    return "".join(secrets.choice(string.ascii_uppercase) for _ in range(8))


def handle(user: str) -> None:
    secret = new_secret()
    with db:
        new = db.execute("INSERT OR IGNORE INTO accounts VALUES (?, ?)", (user, secret)).rowcount
        if new or os.environ["BUG"]:
            db.execute("INSERT INTO welcomes VALUES (?)", (secret,))


rabbit.consume(handle)
