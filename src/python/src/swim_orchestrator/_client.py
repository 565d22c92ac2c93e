# mypy 1.0 reports Unpack as experimental, under this code.
# mypy: disable-error-code="misc"
"""Defines the client for synchronous code."""

import asyncio
from collections.abc import Awaitable, Coroutine, Iterable
from typing import Any, Generic, TypeVar, Unpack, overload

from ._documents import Document
from ._durations import Duration
from ._failover import run_blocking
from ._handler import Target
from ._operations import JobHandle, Operations
from ._requests import JobOptions, JobRequest, SubmitOptions

T = TypeVar("T")


class Job(JobHandle, Generic[T]):
    """A job or workflow that Swim has stored. Its methods are shortcuts for those of the client."""

    _client: "Swim"

    def result(self, timeout: Duration | None = None) -> T:
        """Waits for the result. See `Swim.result`."""
        return self._client.result(self, timeout)

    def signal(self, name: str, payload: object = None, *, event_id: str | None = None) -> None:
        """Sends a signal. See `Swim.signal`."""
        self._client.signal(self, name, payload, event_id=event_id)

    def cancel(self) -> None:
        """Requests cancellation. See `Swim.cancel`."""
        self._client.cancel(self)


class Swim(Operations):
    """A client of a Swim cluster. It is thread-safe, so create one and share it. In asyncio code, use AsyncSwim.

    Every call fails over between the nodes, without repeating its effect. A call raises SwimError if it is rejected or no node answers.
    """

    def __enter__(self) -> "Swim":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def submit(self, document: Document, input: object = None, **options: Unpack[SubmitOptions]) -> Job[Any]:
        """Submits a workflow, and returns when it is stored.

        Args:
            document: The workflow document, as YAML or JSON text, a Path or a dict.
            input: The value that the document reads as $INPUT.
            options: See SubmitOptions.
        """
        return self._run(self._submit(Job, document, input, options))

    @overload
    def enqueue(self, handler: Target[Awaitable[T]], arguments: object = None, **options: Unpack[JobOptions]) -> Job[T]: ...

    @overload
    def enqueue(self, handler: Target[T], arguments: object = None, **options: Unpack[JobOptions]) -> Job[T]: ...

    @overload
    def enqueue(self, handler: str, arguments: object = None, **options: Unpack[JobOptions]) -> Job[Any]: ...

    def enqueue(self, handler: Target[Any] | str, arguments: object = None, **options: Unpack[JobOptions]) -> Job[Any]:
        """Enqueues a job, and returns when it is stored.

        Args:
            handler: A Handler, the result of its `bind` method, or the name of a handler in any language, such as "mail:send".
            arguments: The arguments, as a dict or a dataclass.
            options: See JobOptions.
        """
        return self._run(self._enqueue(Job, JobRequest(handler, arguments, **options)))

    def enqueue_many(self, jobs: Iterable[JobRequest]) -> list[Job[Any]]:
        """Enqueues any number of jobs in a few calls, and returns them in order.

        Raises:
            BatchError: Some jobs failed to enqueue. The others are stored, because a batch is not a transaction.
        """
        return self._run(self._enqueue_many(Job, jobs))

    @overload
    def result(self, job: Job[T], timeout: Duration | None = None) -> T: ...

    @overload
    def result(self, job: str, timeout: Duration | None = None) -> Any: ...

    def result(self, job: Job[Any] | str, timeout: Duration | None = None) -> Any:
        """Waits for a job or workflow to succeed, and returns its output. For a chain of runs, this is the last run's output.

        Raises:
            WorkflowFailedError: It failed, partially succeeded or was cancelled.
            TimeoutError: The timeout has passed. The job or workflow keeps running.
        """
        return self._run(self._result(job, timeout))

    def signal(self, job: Job[Any] | str, name: str, payload: object = None, *, event_id: str | None = None) -> None:
        """Sends a signal, which is kept until the workflow waits for it. Calls with the same event_id count as one signal."""
        self._run(self._signal(job, name, payload, event_id))

    def cancel(self, job: Job[Any] | str) -> None:
        """Requests cancellation, without waiting for handlers to stop. A job or workflow that has finished doesn't change."""
        self._run(self._cancel(job))

    def _run(self, operation: Coroutine[Any, Any, T]) -> T:
        if _is_in_event_loop():
            self._warn_once("A call of Swim is blocking the asyncio event loop. Use AsyncSwim in asynchronous code.")
        return run_blocking(operation)


def _is_in_event_loop() -> bool:
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return False
    return True
