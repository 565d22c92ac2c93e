"""Gives each attempt the handling of database connections that Django gives each request. It never imports Django itself."""

import contextlib
import importlib
import logging
import sys
from collections.abc import Iterator
from typing import Any

_log = logging.getLogger(__package__)


class ThreadConnections:
    """Closes the thread's broken and expired connections before and after a synchronous handler, because threads are reused."""

    def __enter__(self) -> None:
        _close_old()

    def __exit__(self, *_: object) -> None:
        _close_old()


async def task_connections() -> contextlib.AsyncExitStack:
    """Gives an asynchronous handler its own thread for the ORM's calls, and closes that thread's connections afterward.

    On the thread that the ORM otherwise shares, one attempt would close a connection that another is using.
    """
    stack = contextlib.AsyncExitStack()
    if db := _database_module():
        bridge = importlib.import_module("asgiref.sync")
        await stack.enter_async_context(bridge.ThreadSensitiveContext())
        stack.push_async_callback(bridge.sync_to_async(_logging_errors()(db.connections.close_all)))
    return stack


def _close_old() -> None:
    if db := _database_module():
        with _logging_errors():
            db.close_old_connections()


def _database_module() -> Any:
    db = sys.modules.get("django.db")
    # Another thread may still be importing the module.
    return db if hasattr(db, "close_old_connections") and sys.modules["django.conf"].settings.configured else None


@contextlib.contextmanager
def _logging_errors() -> Iterator[None]:
    # The handler may have had its effect, so this error must not make it run again.
    try:
        yield
    except Exception:
        _log.exception("Closing Django's database connections failed.")
