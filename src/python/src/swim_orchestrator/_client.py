# mypy 1.0 reports Unpack as experimental, under this code.
# mypy: disable-error-code="misc"
"""Defines the client for synchronous code."""

import asyncio
import builtins
from collections.abc import Awaitable, Coroutine, Iterable, Iterator
from typing import Any, Generic, TypeVar, Unpack, overload

from ._details import JobDetails
from ._documents import Document
from ._durations import Duration
from ._failover import run_blocking
from ._handler import Target
from ._lists import JobQuery, job_pages, jobs_in
from ._operations import JobHandle, JobRef, Operations
from ._requests import JobOptions, JobRequest, SubmitOptions
from ._schedule_operations import ScheduleInfo
from ._schedule_requests import JobScheduleOptions, WorkflowScheduleOptions, job_schedule, workflow_schedule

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

    def approve(self, *, by: str | None = None, comment: str | None = None, event: str = "approval", event_id: str | None = None) -> None:
        """Approves the workflow. See `Swim.approve`."""
        self._client.approve(self, by=by, comment=comment, event=event, event_id=event_id)

    def reject(self, *, by: str | None = None, comment: str | None = None, event: str = "approval", event_id: str | None = None) -> None:
        """Rejects the workflow's approval. See `Swim.reject`."""
        self._client.reject(self, by=by, comment=comment, event=event, event_id=event_id)

    def get(self) -> JobDetails | None:
        """Reads the current state. See `Swim.get`."""
        return self._client.get(self)

    def retry(self) -> bool:
        """Runs it again after a failure or cancellation. See `Swim.retry`."""
        return self._client.retry(self)


class Schedules:
    """The schedules (recurring jobs) of a cluster. A name has 1 to 64 letters, digits, underscores, hyphens, periods or colons."""

    def __init__(self, client: "Swim") -> None:
        self._client = client
        self._calls = client._schedules

    def set(
        self, name: str, cron: str, handler: Target[Any] | str, arguments: object = None, **options: Unpack[JobScheduleOptions]
    ) -> ScheduleInfo:
        """Creates or replaces a recurring job. Every run gets the same arguments, and a paused schedule stays paused.

        Unless the options or the handler say otherwise, a run has 8 attempts.

        Raises:
            SwimError: A .NET application declares the schedule in code (SCHEDULE_DECLARED), or the call would change a stored header
                that isn't in the option headers (SCHEDULE_HEADERS_DIFFER).
        """
        request = job_schedule(handler, arguments, options, self._calls.namespace)
        return self._client._run(self._calls.save(name, cron, request, options.get("headers")))

    def set_workflow(
        self, name: str, cron: str, document: Document, input: object = None, **options: Unpack[WorkflowScheduleOptions]
    ) -> ScheduleInfo:
        """Creates or replaces a schedule that submits a workflow document, with the same rules as `set`."""
        request = workflow_schedule(document, input, options, self._calls.namespace)
        return self._client._run(self._calls.save(name, cron, request, options.get("headers")))

    def get(self, name: str, *, namespace: str | None = None) -> ScheduleInfo | None:
        """Returns a schedule, or None if none has this name."""
        return self._client._run(self._calls.get(name, namespace))

    def pause(self, name: str, *, namespace: str | None = None) -> None:
        """Pauses a schedule. Its occurrences are skipped until you resume it."""
        self._client._run(self._calls.pause(name, namespace))

    def resume(self, name: str, *, namespace: str | None = None) -> None:
        """Resumes a schedule at its next occurrence."""
        self._client._run(self._calls.resume(name, namespace))

    def trigger(self, name: str, *, namespace: str | None = None) -> Job[Any]:
        """Starts one run now, even if the schedule is paused or another run is in progress."""
        run_id, namespace = self._client._run(self._calls.trigger(name, namespace))
        return Job(run_id, namespace, _client=self._client)

    def delete(self, name: str, *, namespace: str | None = None) -> bool:
        """Deletes a schedule, and keeps its runs. Returns False if none has this name. Like `set`, it rejects a declared schedule."""
        return self._client._run(self._calls.delete(name, namespace))

    def list(self, name_contains: str = "", *, namespace: str | None = None) -> builtins.list[ScheduleInfo]:
        """Returns all matching schedules, sorted by name. It raises SwimError if the list would be incomplete."""
        return self._client._run(self._calls.find_all(name_contains, namespace))


class Swim(Operations):
    """A client of a Swim cluster. It is thread-safe, so create one and share it. In asyncio code, use AsyncSwim.

    Every call fails over between the nodes, without repeating its effect. A call raises SwimError if it is rejected, or if no node
    answers within the time limit.
    """

    def __enter__(self) -> "Swim":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    @property
    def schedules(self) -> Schedules:
        """Creates and manages schedules (recurring jobs)."""
        return Schedules(self)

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

    def enqueue_many(self, jobs: Iterable[JobRequest]) -> builtins.list[Job[Any]]:
        """Enqueues any number of jobs in a few calls, and returns them in order.

        Raises:
            BatchError: Some jobs failed to enqueue. The others are stored, because a batch is not a transaction.
        """
        return self._run(self._enqueue_many(Job, jobs))

    @overload
    def result(self, job: Job[T], timeout: Duration | None = None) -> T: ...

    @overload
    def result(self, job: JobDetails | str, timeout: Duration | None = None) -> Any: ...

    def result(self, job: JobRef, timeout: Duration | None = None) -> Any:
        """Waits for a job or workflow to succeed, and returns its output. For a chain of runs, this is the last run's output.

        Raises:
            WorkflowFailedError: It failed, partially succeeded or was cancelled.
            TimeoutError: The timeout has passed. The job or workflow keeps running. Until then, an outage is only logged.
        """
        return self._run(self._result(job, timeout))

    def signal(self, job: JobRef, name: str, payload: object = None, *, event_id: str | None = None) -> None:
        """Sends a signal, which is kept until the workflow waits for it. Calls with the same event_id count as one signal."""
        self._run(self._signal(job, name, payload, event_id))

    def cancel(self, job: JobRef) -> None:
        """Requests cancellation, without waiting for handlers to stop. A job or workflow that has finished doesn't change."""
        self._run(self._cancel(job))

    def cancel_by_key(self, key: str, *, namespace: str | None = None) -> builtins.list[str]:
        """Cancels the unfinished jobs and workflows that have a key, and returns their IDs. Those that you enqueue afterward still run."""
        return self._run(self._cancel_by_key(key, namespace))

    def find(self, key: str, *, namespace: str | None = None) -> Job[Any] | None:
        """Returns the job or workflow that has a key, or None. For a reusable key, this is the newest unfinished one.

        None means that a majority of the key's owners confirm that there is none. If too few of them respond, the call raises SwimError.
        It doesn't find a job that was enqueued with `after`.
        """
        return self._run(self._find(Job, key, namespace))

    def get(self, job: JobRef) -> JobDetails | None:
        """Returns a snapshot of a job or workflow, or None if the ID is malformed or unknown, or it was deleted."""
        return self._run(self._get(job))

    def retry(self, job: JobRef) -> bool:
        """Runs a failed or cancelled job or workflow again, with a new set of attempts.

        Returns False if it is unfinished, has succeeded or is outdated, which means that a later call with its key has superseded it, or
        that the job in its `after` never succeeded.
        """
        return self._run(self._retry(job))

    def approve(
        self, job: JobRef, *, by: str | None = None, comment: str | None = None, event: str = "approval", event_id: str | None = None
    ) -> None:
        """Answers a workflow's approval with yes. The first answer stands: after a rejection, this raises SwimError (ALREADY_ANSWERED).

        Args:
            job: The workflow, or its ID.
            by: Who has decided. It is stored with the decision.
            comment: A comment to store with the decision.
            event: The event that the workflow waits for.
            event_id: Calls with the same event_id count as one answer.
        """
        self._run(self._answer(job, True, by, comment, event, event_id))

    def reject(
        self, job: JobRef, *, by: str | None = None, comment: str | None = None, event: str = "approval", event_id: str | None = None
    ) -> None:
        """Answers a workflow's approval with no, so that the waiting task fails with REJECTED. See `Swim.approve`."""
        self._run(self._answer(job, False, by, comment, event, event_id))

    def list(self, **query: Unpack[JobQuery]) -> Iterator[JobDetails]:
        """Lists jobs and top-level workflows, newest first. It reads pages as you iterate. See JobQuery for the filters.

        Raises:
            SwimError: Nodes are missing, so that the list would be incomplete (NO_REPLICA_REACHABLE).
        """
        pages = job_pages(self._caller, query, self._namespace)
        while pages.has_more:
            yield from jobs_in(self._run(pages.read()))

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
