"""Runs the worker. With an argument, creates the tables or adds a job."""

import sys

import django
from django.conf import settings
from django.core.management import call_command
from django.db import transaction
from huey import Huey
from huey_django_orm.storage import DjangoORMStorage
from work import FIXED

database = {"ENGINE": "django.db.backends.postgresql", "HOST": "127.0.0.1", "NAME": "postgres", "USER": "postgres"}
options = {"options": "-c bytea_output=escape"}  # keeps the job's number readable for mqlab
settings.configure(DATABASES={"default": {**database, "OPTIONS": options}}, INSTALLED_APPS=["huey_django_orm"])
django.setup()


class LockingStorage(DjangoORMStorage):
    @property
    def queue_items(self) -> object:
        return super().queue_items.select_for_update(skip_locked=True)

    def dequeue(self) -> object:
        with transaction.atomic():
            return super().dequeue()


huey = Huey(storage_class=LockingStorage if FIXED else DjangoORMStorage, results=False)


@huey.task()
def write(key: str) -> None:
    with open("done.txt", "a") as done:  # not idempotent
        done.write(key + "\n")


if sys.argv[1:] == ["migrate"]:
    call_command("migrate", run_syncdb=True)
elif sys.argv[1:]:
    write(sys.argv[1])
else:
    huey.create_consumer(periodic=False, max_delay=1).run()
