# mypy 1.0 reports Unpack as experimental, under this code.
# mypy: disable-error-code="misc"
"""Defines the client for asyncio code."""

import builtins
from collections.abc import AsyncIterator, Awaitable, Iterable
from typing import Any, Generic, TypeVar, Unpack, overload

from ._details import JobDetails
from ._documents import Document
from ._durations import Duration
from ._handler import Target
from ._lists import JobQuery, job_pages, jobs_in
from ._operations import JobHandle, JobRef, Operations
from ._requests import JobOptions, JobRequest, SubmitOptions
from ._schedule_operations import ScheduleInfo
from ._schedule_requests import JobScheduleOptions, WorkflowScheduleOptions, job_schedule, workflow_schedule

T = TypeVar("T")


class AsyncJob(JobHandle, Generic[T]):
    """A job or workflow that AsyncSwim has stored. Its methods are shortcuts for those of the client."""

    _client: "AsyncSwim"

    async def result(self, timeout: Duration | None = None) -> T:
        """Waits for the result. See `Swim.result`."""
        return await self._client.result(self, timeout)

    async def signal(self, name: str, payload: object = None, *, event_id: str | None = None) -> None:
        """Sends a signal. See `Swim.signal`."""
        await self._client.signal(self, name, payload, event_id=event_id)

    async def cancel(self) -> None:
        """Requests cancellation. See `Swim.cancel`."""
        await self._client.cancel(self)

    async def approve(
        self, *, by: str | None = None, comment: str | None = None, event: str = "approval", event_id: str | None = None
    ) -> None:
        """Approves the workflow. See `Swim.approve`."""
        await self._client.approve(self, by=by, comment=comment, event=event, event_id=event_id)

    async def reject(
        self, *, by: str | None = None, comment: str | None = None, event: str = "approval", event_id: str | None = None
    ) -> None:
        """Rejects the workflow's approval. See `Swim.reject`."""
        await self._client.reject(self, by=by, comment=comment, event=event, event_id=event_id)

    async def get(self) -> JobDetails | None:
        """Reads the current state. See `Swim.get`."""
        return await self._client.get(self)

    async def retry(self) -> bool:
        """Runs it again after a failure or cancellation. See `Swim.retry`."""
        return await self._client.retry(self)


class AsyncSchedules:
    """The same as Schedules, for asyncio code."""

    def __init__(self, client: "AsyncSwim") -> None:
        self._client = client
        self._calls = client._schedules

    async def set(
        self, name: str, cron: str, handler: Target[Any] | str, arguments: object = None, **options: Unpack[JobScheduleOptions]
    ) -> ScheduleInfo:
        """Creates or replaces a recurring job. See `Schedules.set`."""
        request = job_schedule(handler, arguments, options, self._calls.namespace)
        return await self._calls.save(name, cron, request, options.get("headers"))

    async def set_workflow(
        self, name: str, cron: str, document: Document, input: object = None, **options: Unpack[WorkflowScheduleOptions]
    ) -> ScheduleInfo:
        """Creates or replaces a schedule that submits a workflow document, with the same rules as `set`."""
        request = workflow_schedule(document, input, options, self._calls.namespace)
        return await self._calls.save(name, cron, request, options.get("headers"))

    async def get(self, name: str, *, namespace: str | None = None) -> ScheduleInfo | None:
        """Returns a schedule, or None if none has this name."""
        return await self._calls.get(name, namespace)

    async def pause(self, name: str, *, namespace: str | None = None) -> None:
        """Pauses a schedule. Its occurrences are skipped until you resume it."""
        await self._calls.pause(name, namespace)

    async def resume(self, name: str, *, namespace: str | None = None) -> None:
        """Resumes a schedule at its next occurrence."""
        await self._calls.resume(name, namespace)

    async def trigger(self, name: str, *, namespace: str | None = None) -> AsyncJob[Any]:
        """Starts one run now, even if the schedule is paused or another run is in progress."""
        run_id, namespace = await self._calls.trigger(name, namespace)
        return AsyncJob(run_id, namespace, _client=self._client)

    async def delete(self, name: str, *, namespace: str | None = None) -> bool:
        """Deletes a schedule, and keeps its runs. Returns False if none has this name. Like `set`, it rejects a declared schedule."""
        return await self._calls.delete(name, namespace)

    async def list(self, name_contains: str = "", *, namespace: str | None = None) -> builtins.list[ScheduleInfo]:
        """Returns all matching schedules, sorted by name. It raises SwimError if the list would be incomplete."""
        return await self._calls.find_all(name_contains, namespace)


class AsyncSwim(Operations):
    """The same client as Swim, for asyncio code. It isn't tied to an event loop, so you can create it at import time."""

    _is_async = True

    async def __aenter__(self) -> "AsyncSwim":
        return self

    async def __aexit__(self, *_: object) -> None:
        self.close()

    @property
    def schedules(self) -> AsyncSchedules:
        """Creates and manages schedules (recurring jobs)."""
        return AsyncSchedules(self)

    async def submit(self, document: Document, input: object = None, **options: Unpack[SubmitOptions]) -> AsyncJob[Any]:
        """Submits a workflow, and returns when it is stored. See `Swim.submit`."""
        return await self._submit(AsyncJob, document, input, options)

    @overload
    async def enqueue(self, handler: Target[Awaitable[T]], arguments: object = None, **options: Unpack[JobOptions]) -> AsyncJob[T]: ...

    @overload
    async def enqueue(self, handler: Target[T], arguments: object = None, **options: Unpack[JobOptions]) -> AsyncJob[T]: ...

    @overload
    async def enqueue(self, handler: str, arguments: object = None, **options: Unpack[JobOptions]) -> AsyncJob[Any]: ...

    async def enqueue(self, handler: Target[Any] | str, arguments: object = None, **options: Unpack[JobOptions]) -> AsyncJob[Any]:
        """Enqueues a job, and returns when it is stored. See `Swim.enqueue`."""
        return await self._enqueue(AsyncJob, JobRequest(handler, arguments, **options))

    async def enqueue_many(self, jobs: Iterable[JobRequest]) -> builtins.list[AsyncJob[Any]]:
        """Enqueues any number of jobs in a few calls, and returns them in order. See `Swim.enqueue_many`."""
        return await self._enqueue_many(AsyncJob, jobs)

    @overload
    async def result(self, job: AsyncJob[T], timeout: Duration | None = None) -> T: ...

    @overload
    async def result(self, job: JobDetails | str, timeout: Duration | None = None) -> Any: ...

    async def result(self, job: JobRef, timeout: Duration | None = None) -> Any:
        """Waits for a job or workflow to succeed, and returns its output. Cancelling the wait doesn't cancel the job. See `Swim.result`."""
        return await self._result(job, timeout)

    async def signal(self, job: JobRef, name: str, payload: object = None, *, event_id: str | None = None) -> None:
        """Sends a signal, which is kept until the workflow waits for it. See `Swim.signal`."""
        await self._signal(job, name, payload, event_id)

    async def cancel(self, job: JobRef) -> None:
        """Requests cancellation, without waiting for handlers to stop. See `Swim.cancel`."""
        await self._cancel(job)

    async def cancel_by_key(self, key: str, *, namespace: str | None = None) -> builtins.list[str]:
        """Cancels the unfinished jobs and workflows that have a key, and returns their IDs. Those that you enqueue afterward still run."""
        return await self._cancel_by_key(key, namespace)

    async def find(self, key: str, *, namespace: str | None = None) -> AsyncJob[Any] | None:
        """Returns the job or workflow that has a key, or None. See `Swim.find`."""
        return await self._find(AsyncJob, key, namespace)

    async def get(self, job: JobRef) -> JobDetails | None:
        """Returns a snapshot of a job or workflow, or None if the ID is malformed or unknown, or it was deleted."""
        return await self._get(job)

    async def retry(self, job: JobRef) -> bool:
        """Runs a failed or cancelled job or workflow again, with a new set of attempts. See `Swim.retry`."""
        return await self._retry(job)

    async def approve(
        self, job: JobRef, *, by: str | None = None, comment: str | None = None, event: str = "approval", event_id: str | None = None
    ) -> None:
        """Answers a workflow's approval with yes. See `Swim.approve`."""
        await self._answer(job, True, by, comment, event, event_id)

    async def reject(
        self, job: JobRef, *, by: str | None = None, comment: str | None = None, event: str = "approval", event_id: str | None = None
    ) -> None:
        """Answers a workflow's approval with no, so that the waiting task fails with REJECTED. See `Swim.approve`."""
        await self._answer(job, False, by, comment, event, event_id)

    async def list(self, **query: Unpack[JobQuery]) -> AsyncIterator[JobDetails]:
        """Lists jobs and top-level workflows, newest first. Use it with `async for`. See `Swim.list`."""
        pages = job_pages(self._caller, query, self._namespace)
        while pages.has_more:
            for job in jobs_in(await pages.read()):
                yield job
