"""Tables with transactions and locks. A scratch SQLite database evaluates each statement.

A statement sees the committed rows and those of its own transaction, as in READ COMMITTED. It must name one table,
whose primary key, if any, is its first column. DELETE is not modelled.
"""

import re
import sqlite3
from contextlib import closing
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any, NamedTuple

Row = tuple[Any, ...]
Key = tuple[str, object]  # a table, and the identity of a row
WHOLE_FILE: Key = ("", "")  # the only lock of SQLite


class DatabaseError(Exception):
    pass


class Result(NamedTuple):
    rows: list[Row]
    rowcount: int

    def fetchone(self) -> Row | None:
        return self.rows[0] if self.rows else None


@dataclass(eq=False)
class Transaction:
    writes: dict[Key, Row] = field(default_factory=dict)
    locks: set[Key] = field(default_factory=set)


@lru_cache(maxsize=10_000)
def evaluate(schema: str, table: str, rows: tuple[Row, ...], sql: str, values: Row) -> tuple[Result, list[Row]]:
    """Returns the result of a statement, and the table afterwards. New rows come last."""
    with closing(sqlite3.connect(":memory:")) as scratch:
        scratch.execute(schema)
        for row in rows:
            scratch.execute(f"INSERT INTO {table} VALUES ({', '.join('?' * len(row))})", row)
        try:
            cursor = scratch.execute(sql.replace("%s", "?").removesuffix(" FOR UPDATE"), values)
        except sqlite3.IntegrityError as error:
            raise DatabaseError(error) from error
        result = Result(cursor.fetchall(), cursor.rowcount)
        return result, scratch.execute(f"SELECT * FROM {table} ORDER BY rowid").fetchall()


class Database:
    def __init__(self) -> None:
        self.local = False  # it is SQLite's file
        self.schemas: dict[str, str] = {}
        self.rows: dict[Key, Row] = {}
        self.open: set[Transaction] = set()
        self.discarded: list[Key] = []  # the writes that were rolled back

    def execute(self, own: Transaction, sql: str, values: Row) -> Result | Transaction:
        """Returns the result of a statement, or the transaction that it must wait for."""
        if sql.startswith("PRAGMA"):
            return Result([], -1)
        table = re.findall(r"(?:EXISTS|INTO|FROM|^UPDATE) (\w+)", sql)[0]
        if sql.startswith("CREATE"):
            self.schemas[table] = sql
            return Result([], -1)
        before = {key: row for key, row in (self.rows | own.writes).items() if key[0] == table}
        result, after = evaluate(self.schemas[table], table, tuple(before.values()), sql, values)
        keyed = "PRIMARY KEY" in self.schemas[table]
        keys = [*before, *((table, row[0] if keyed else object()) for row in after[len(before) :])]
        writes = {key: row for key, row in zip(keys, after, strict=True) if before.get(key) != row}
        if self.local:
            locks = set() if sql.startswith("SELECT") else {WHOLE_FILE}
        else:  # FOR UPDATE locks all rows, which is exact for a table with one row
            locks = set(before if sql.endswith("FOR UPDATE") else writes)
        for other in self.open - {own}:
            if other.locks & locks:
                return other
        self.open.add(own)
        own.locks |= locks
        own.writes |= writes
        return result

    def end(self, own: Transaction, commit: bool) -> None:
        if commit:
            self.rows |= own.writes
        else:
            self.discarded += own.writes
        self.open.discard(own)
        own.writes, own.locks = {}, set()

    def uncommitted(self) -> list[str]:
        """Returns the tables with a write that was rolled back, or is still open."""
        return sorted({table for table, _ in self.discarded + [key for own in self.open for key in own.writes]})
