"""Looks like one transaction, but the engine was set to AUTOCOMMIT to cure "idle in transaction"."""

import os

from sqlalchemy import create_engine
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column

from rabbit import consume


class Base(DeclarativeBase):
    id: Mapped[str] = mapped_column(primary_key=True)


class Seen(Base):
    __tablename__ = "seen"


class Payment(Base):
    __tablename__ = "payments"


url = os.environ["PG"].replace("postgres:", "postgresql+psycopg2:") + "?sslmode=require"
engine = create_engine(url, pool_pre_ping=True, isolation_level="AUTOCOMMIT")


def pay(order: str) -> None:
    with Session(engine) as db, db.begin():
        if not db.get(Seen, order):
            db.add(Seen(id=order))
            db.flush()
            db.add(Payment(id=order))


consume(pay)
