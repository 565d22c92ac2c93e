"""Defines handlers: the functions that workers run, with their names and limits."""

import functools
import inspect
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Concatenate, Generic, ParamSpec, Protocol, TypeVar

from ._argument_form import describe_arguments
from ._context import Context
from ._durations import Duration, to_milliseconds
from ._json_writer import write_json
from ._messages import Message, WorkerTask
from ._parameters import Parameters
from ._sensitive import UNMARKED_RESULT
from ._unset_fields import allow_unset

P = ParamSpec("P")
T = TypeVar("T")
T_co = TypeVar("T_co", covariant=True)

_NAME = re.compile(r"[\w.-]{1,64}:[\w.-]{1,64}")


class Target(Generic[T_co]):
    """What a client can enqueue with a typed result: a Handler or a Call."""


class Handler(Target[T_co], Generic[P, T_co]):
    """A function that a worker can run and a client can enqueue. Create one with the `handler` decorator.

    Calling a handler calls its function directly, for example in a unit test: `send(Context(), to="ada@example.org")`.

    Attributes:
        name: The handler's name, as pool:task.
        aliases: The other names under which workers serve it.
    """

    def __init__(
        self,
        name: str,
        function: Callable[Concatenate[Context, P], T_co],
        aliases: Sequence[str],
        task: Message,
        by: Mapping[str, str],
        sensitive: Sequence[str],
    ) -> None:
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            raise TypeError(f"The handler {name} is a generator. Return a list instead of using 'yield'.")
        functools.update_wrapper(self, function, updated=())
        self.name = name
        self.aliases = tuple(alias for alias in dict.fromkeys(aliases) if alias != name)
        self._function = function
        self._is_async = inspect.iscoroutinefunction(function)
        self._parameters = Parameters(name, function)
        self._task = task
        self._by = by
        self._sensitive = sensitive

    def __call__(self, job: Context, /, *args: P.args, **kwargs: P.kwargs) -> T_co:
        return self._function(job, *args, **kwargs)

    def __repr__(self) -> str:
        return f"<Handler {self.name}>"

    def bind(self, /, *args: P.args, **kwargs: P.kwargs) -> "Call[T_co]":
        """Supplies the arguments for `enqueue` in a form that type checkers verify: `swim.enqueue(send.bind(to=address))`."""
        return Call(self, self._parameters.bind(*args, **kwargs))

    @functools.cached_property
    def _sensitive_paths(self) -> list[str]:
        return self._parameters.sensitive_paths(self._sensitive)

    def _declare(self) -> Iterator[tuple[str, Message]]:
        """Yields each of the handler's names with its declaration for the node."""
        sources = {setting: self._parameters.limit_source(setting, by) for setting, by in self._by.items()}
        sources["argument_form_json"] = describe_arguments(self._parameters, sources.values())
        marks = self._sensitive_paths
        if marks and not self._parameters.may_be_in_result(marks):
            marks = [*marks, UNMARKED_RESULT]
        for name in (self.name, *self.aliases):
            alias_of = "" if name == self.name or self._task.limits.group else self.name
            task = WorkerTask(name=name.partition(":")[2], limits={**sources, "alias_of": alias_of}, sensitive=marks)
            task.MergeFrom(self._task)
            yield name, task


@dataclass(frozen=True)
class Call(Target[T_co]):
    """A handler with its arguments, from `Handler.bind`."""

    handler: Handler[..., Any]
    arguments: Mapping[str, object]


class _Decorator(Protocol):
    def __call__(self, function: Callable[Concatenate[Context, P], T], /) -> Handler[P, T]: ...


def handler(
    name: str,
    *,
    attempts: int | None = None,
    timeout: Duration | None = None,
    heartbeat_timeout: Duration | None = None,
    concurrency: int | None = None,
    concurrency_by: str | None = None,
    rate: str | None = None,
    rate_by: str | None = None,
    fairness_by: str | None = None,
    group: str | None = None,
    circuit_breaker: str | None = None,
    break_after: int | None = None,
    break_for: Duration | None = None,
    needs_majority: bool = False,
    sensitive: Sequence[str] = (),
    aliases: Sequence[str] = (),
    input_schema: Mapping[str, object] | None = None,
) -> _Decorator:
    """Turns a synchronous or asynchronous function into a Handler.

    The function's first parameter receives the Context. The others receive the task's arguments by name, converted according to
    their type hints. Limits apply to every caller, across all workers. The cluster supplies the defaults of all settings.

    Args:
        name: The name as pool:task, such as "mail:send".
        attempts: The maximum number of attempts.
        timeout: The time limit of each attempt.
        heartbeat_timeout: How long an attempt can run without reporting progress or a checkpoint.
        concurrency: The number of attempts that can run at the same time.
        concurrency_by: What has a separate concurrency limit for each of its values: an argument's name, "header:NAME", or "*" for
            all arguments together. An argument counts as the function receives it, with its default if it is omitted. A worker rejects
            a type whose equal values could get separate limits, such as a union, a Path or a record with a validator.
        rate: The number of attempts that can start in a period, such as "100/min" or "5/10s".
        rate_by: What has a separate rate limit for each of its values, in the format of concurrency_by.
        fairness_by: What takes turns for slots and limits, in the format of concurrency_by.
        group: The name under which several handlers share their concurrency and rate limits.
        circuit_breaker: The name of the handler's circuit breaker.
        break_after: The number of consecutive failures that open the circuit breaker.
        break_for: How long the circuit breaker initially stays open.
        needs_majority: Whether jobs must have majority consistency, so that they can't run on both sides of a network partition.
        sensitive: The parameters and members of the arguments and the result to mask, such as "token" or "cards.number", or "*" for all.
        aliases: Other names to serve, such as the name before a renaming.
        input_schema: A JSON Schema. Nodes reject a submission whose arguments don't match it. If they can't tell yet, for example
            while no worker is connected, the attempt fails with INVALID_ARGUMENT before the function is called.
    """
    if not isinstance(name, str):
        raise TypeError('A handler needs a name. Write @handler("pool:task").')
    aliases = [aliases] if isinstance(aliases, str) else aliases
    for one in (name, *aliases):
        if not _NAME.fullmatch(one):
            raise ValueError(f"{one!r} is not the name of a handler. Write pool:task, with 1 to 64 letters, digits, '_', '-' and '.' each.")
    marks = (sensitive,) if isinstance(sensitive, str) else tuple(sensitive)
    if not all(isinstance(mark, str) and mark.strip() for mark in marks):
        raise ValueError(f"{name}: sensitive is {sensitive!r}, but must be a list of names such as ['token'].")
    for setting, count in {"attempts": attempts, "concurrency": concurrency, "break_after": break_after}.items():
        if count is not None and (not isinstance(count, int) or not 0 < count < 2**31):
            raise ValueError(f"{name}: {setting} is {count!r}, but must be a positive integer or None.")
    if rate is not None and not isinstance(rate, str):
        raise TypeError(f"{name}: rate is {rate!r}, but must be a string such as '10/s' or '100/min'.")

    task = WorkerTask(
        attempts=attempts,
        timeout_ms=to_milliseconds(timeout or 0, "timeout"),
        heartbeat_timeout_ms=to_milliseconds(heartbeat_timeout or 0, "heartbeat_timeout"),
        input_schema_json="" if input_schema is None else write_json(allow_unset(input_schema), "input_schema"),
        limits={
            "enforce": True,
            "concurrency": concurrency or 0,
            "rate": rate or "",
            "group": group or "",
            "circuit_breaker": circuit_breaker or "",
            "break_after": break_after or 0,
            "break_for_ms": to_milliseconds(break_for or 0, "break_for"),
            "needs_majority": needs_majority,
        },
    )
    by = {"concurrency_by": concurrency_by or "", "rate_by": rate_by or "", "fairness_by": fairness_by or ""}

    def decorate(function: Callable[Concatenate[Context, P], T], /) -> Handler[P, T]:
        return Handler(name, function, aliases, task, by, marks)

    return decorate
