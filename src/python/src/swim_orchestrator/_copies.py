"""Shares state between copies of this package in one process, such as an installed copy and one that a library has vendored."""

import contextvars
import sys
from typing import Any

# Copies of different versions use this dictionary, so its name and the meaning of its entries must never change.
shared: dict[str, Any] = vars(sys).setdefault("_swim_orchestrator", {})

# The Context of the attempt that is running in this thread or task.
current: contextvars.ContextVar[Any] = shared.setdefault("current", contextvars.ContextVar("swim_orchestrator.current", default=None))


def running_job() -> Any:
    """Returns the current Context until its attempt has finished. A task that outlives its handler must not keep that job's tenant."""
    job = current.get()
    return None if job is None or job._has_finished else job


def register(*classes: type) -> None:
    """Lets other copies recognize the instances of these classes."""
    for kind in classes:
        shared[kind.__name__] = (*shared.get(kind.__name__, ()), kind)


def is_instance(value: object, kind: type) -> bool:
    """Like isinstance, but also accepts the registered class of that name in any other copy."""
    return isinstance(value, shared[kind.__name__])


def reject_other_copy(value: object, kind: type) -> None:
    """Raises TypeError for an object of another copy. Use it for classes whose private members can differ between versions."""
    if is_instance(value, kind) and not isinstance(value, kind):
        raise TypeError(
            f"{value!r} was created by a second copy of swim_orchestrator, which was vendored or imported again. "
            "Import the handlers and the client from the same copy."
        )
