"""Runs the application's middleware around an attempt."""

import contextlib
import functools
import inspect
from collections.abc import Callable, Iterable, Sequence
from contextlib import AbstractContextManager
from typing import Any, TypeAlias

from ._context import Context

Middleware: TypeAlias = Callable[[Context], AbstractContextManager[object]]

_ADVICE = "Middleware is a function that takes the Context and returns a context manager. Write a 'def' with @contextlib.contextmanager."


def validate(middleware: Iterable[Middleware]) -> tuple[Middleware, ...]:
    """Raises TypeError for a function that would fail every attempt."""
    layers = tuple(middleware)
    for layer in layers:
        if not callable(layer) or inspect.isgeneratorfunction(layer):
            raise TypeError(f"{layer!r} is not middleware. {_ADVICE}")
        function = inspect.unwrap(layer)
        if inspect.iscoroutinefunction(function) or inspect.isasyncgenfunction(function):
            raise TypeError(f"{layer!r} is asynchronous, and so can't wrap a synchronous handler. {_ADVICE}")
    return layers


def around(middleware: Sequence[Middleware], job: Context) -> AbstractContextManager[object]:
    """Enters the middleware in order. Each can replace an exception, but none can suppress it, because there would be no result."""
    if not middleware:
        return contextlib.nullcontext()
    with contextlib.ExitStack() as stack:
        for layer in middleware:
            manager = layer(job)
            if not isinstance(manager, AbstractContextManager):
                raise TypeError(f"{layer!r} has returned {type(manager).__name__}. {_ADVICE}")
            manager.__enter__()
            stack.push(functools.partial(_leave, manager))
        entered = stack.pop_all()
    return entered


def _leave(manager: AbstractContextManager[object], *exception: Any) -> None:
    manager.__exit__(*exception)
