"""Implements the operations that Swim and AsyncSwim share."""

import logging
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, TypeAlias, TypeVar

from ._batches import REPLACEMENTS_MAX, accept_call_id, enqueue_all
from ._checks import check_text
from ._details import JobDetails
from ._documents import Document
from ._durations import Duration, to_milliseconds
from ._errors import BatchError, SwimError
from ._failover import Caller
from ._handler import Handler
from ._json_reader import read_json
from ._json_writer import write_json
from ._messages import CancelByKeyRequest, CancelWorkflowRequest, FindWorkflowRequest, Message, SignalWorkflowRequest
from ._middleware import Middleware
from ._requests import JobRequest, _new_call_id, new_key, submit_request
from ._results import ResultWaiter
from ._runs import call_unless_missing, get_details, retry_run
from ._schedule_operations import ScheduleOperations
from ._settings import FilePath, Settings, variable
from ._shared_calls import SharedCalls, can_share
from ._tracing import submission_span
from ._worker import Worker

_WARNINGS_MAX = 100

_log = logging.getLogger(__package__)


@dataclass(frozen=True)
class JobHandle:
    """Identifies a job or workflow.

    Attributes:
        id: The ID, with which any client can find the job or workflow.
        namespace: Its namespace, such as "default".
        existing: Whether nothing new was stored, because this job or workflow already had the key.
        key_unconfirmed: Whether no majority could confirm the key, so that the job waits, and is cancelled if another gets the key.
        warnings: The node's warnings about the submission, such as that no worker can run it. They are also logged.
    """

    id: str
    namespace: str
    existing: bool = field(default=False, compare=False)
    key_unconfirmed: bool = field(default=False, compare=False, repr=False)
    warnings: tuple[str, ...] = field(default=(), compare=False, repr=False)
    _result_hint: Any = field(default=Any, compare=False, repr=False)
    _client: Any = field(default=None, compare=False, repr=False)

    def __post_init__(self) -> None:
        # In a request, an empty string stands for the default namespace.
        object.__setattr__(self, "namespace", self.namespace or "default")


J = TypeVar("J", bound=JobHandle)
JobRef: TypeAlias = JobHandle | JobDetails | str


class Operations:
    """The base class of both clients."""

    _is_async = False

    def __init__(
        self,
        servers: str | Sequence[str] | None = None,
        *,
        token: str | None = None,
        token_file: FilePath | None = None,
        namespace: str | None = None,
        timeout: Duration = 30,
    ) -> None:
        """Creates a client, which connects at its first call.

        Args:
            servers: The nodes' gRPC addresses, as a list or separated by commas. The default is SWIM_WORKER_NODE, SWIM_SERVER, the
                addresses in the token, or 127.0.0.1:7400.
            token: The access token, which turns on TLS. The default is SWIM_TOKEN. Pass "" to use no token.
            token_file: A file with the access token, which can be replaced at any time. The default is SWIM_TOKEN_FILE.
            namespace: The namespace of jobs and workflows. The default is SWIM_NAMESPACE, or the cluster's default namespace.
            timeout: The time limit of a call, including its retries.
        """
        if (timeout_ms := to_milliseconds(timeout, "timeout")) == 0:
            raise ValueError("timeout must be more than 0.")
        self._settings = Settings(servers, token, token_file)
        self._namespace = variable("SWIM_NAMESPACE") if namespace is None else namespace
        self._caller = Caller(self._settings, timeout_ms / 1000, self._is_async)
        self._shared_calls = SharedCalls(self._caller, self._is_async)
        self._waiter = ResultWaiter(self._caller, self._warn_once)
        self._schedules = ScheduleOperations(self._caller, self._namespace, self._warn_once)
        self._warned: set[str] = set()

    def __repr__(self) -> str:
        return f"<{type(self).__name__} {','.join(map(str, self._settings.servers))}>"

    def worker(
        self,
        handlers: Iterable[Handler[..., Any]],
        *,
        slots: int = 16,
        total_slots: int | None = None,
        capabilities: Sequence[str] = (),
        drain_timeout: Duration = 8,
        middleware: Iterable[Middleware] = (),
    ) -> Worker:
        """Creates a worker with this client's addresses and token. Call its `run` method next.

        Args:
            handlers: The handlers to serve.
            slots: The number of tasks that the worker runs concurrently in each pool.
            total_slots: The number of tasks that the worker runs concurrently across all pools.
            capabilities: Capabilities that tasks can require, such as "gpu".
            drain_timeout: How long a shutdown waits for running handlers before it cancels them.
            middleware: Functions that take the Context and return a context manager, which wraps each attempt on the handler's own
                thread or task. The first is the outermost. It can replace the handler's exception, but can't suppress it.
        """
        drain_seconds = to_milliseconds(drain_timeout, "drain_timeout") / 1000
        return Worker(self._settings, handlers, slots, total_slots, capabilities, drain_seconds, middleware)

    def close(self) -> None:
        """Closes the client's connections. Workers have their own connections, and keep running."""
        self._caller.close()

    async def _submit(self, kind: Callable[..., J], document: Document, input: object, options: Mapping[str, object]) -> J:
        request = submit_request(document, input, options, self._namespace)
        with submission_span([]) as record_id:
            response = await self._call_in_order("SubmitWorkflow", request)
            record_id(response.workflow_id)
        return self._handle_of(kind, request.namespace, response, request.key_is_custom, Any)

    async def _enqueue(self, kind: Callable[..., J], job: JobRequest) -> J:
        request = job._finalize(self._namespace)
        with submission_span([request.handler]) as record_id:
            response = await (self._shared_calls.enqueue(request) if can_share(request) else self._call_in_order("EnqueueJob", request))
            record_id(response.workflow_id)
        return self._handle_of(kind, request.namespace, response, not request.key_is_generated, job._result_hint)

    async def _enqueue_many(self, kind: Callable[..., J], jobs: Iterable[JobRequest]) -> list[J]:
        jobs = list(jobs)
        if not all(isinstance(job, JobRequest) for job in jobs):
            raise TypeError("enqueue_many takes JobRequest objects, as in [JobRequest(send, {'to': to}) for to in addresses].")
        requests = [job._finalize(self._namespace) for job in jobs]
        if not requests:
            return []
        with submission_span([request.handler for request in requests]):
            results: list[J | SwimError] = [
                answer if isinstance(answer, SwimError)
                else self._handle_of(kind, request.namespace, answer, not request.key_is_generated, job._result_hint)
                for job, request, answer in zip(jobs, requests, await enqueue_all(self._caller, requests), strict=True)
            ]
            if failures := [(index, result) for index, result in enumerate(results) if isinstance(result, SwimError)]:
                index, first = failures[0]
                message = f"{len(failures)} of {len(jobs)} jobs failed to enqueue. The first is at index {index}: {first.message}"
                raise BatchError(first.code, message, results=results)
        return [result for result in results if not isinstance(result, SwimError)]

    async def _result(self, job: JobRef, timeout: Duration | None) -> Any:
        job = self._resolve(job)
        seconds = None if timeout is None else to_milliseconds(timeout, "timeout", past_is_zero=True) / 1000
        output = await self._waiter.output_of(job.id, job.namespace, seconds)
        return read_json(output, job._result_hint, "The result") if output else None

    async def _signal(self, job: JobRef, name: str, payload: object, event_id: str | None) -> None:
        job = self._resolve(job)
        request = SignalWorkflowRequest(
            namespace=job.namespace,
            workflow_id=job.id,
            name=name,
            payload_json="" if payload is None else write_json(payload, "payload"),
            event_id=event_id or new_key(),
            event_id_is_new=not event_id,
            caller_follows=True,
        )
        while True:
            try:
                await self._caller.call("SignalWorkflow", request)
                return
            except SwimError as error:
                # The request advances with the chain, so that a retry can't miss the run that already has the signal.
                if error._successor in ("", request.workflow_id):
                    raise
                request.workflow_id = error._successor

    async def _cancel(self, job: JobRef) -> None:
        job = self._resolve(job)
        await self._caller.call("CancelWorkflow", CancelWorkflowRequest(namespace=job.namespace, workflow_id=job.id))

    async def _cancel_by_key(self, key: str, namespace: str | None) -> list[str]:
        request = CancelByKeyRequest(key=check_text(key, "key"), call_id=_new_call_id(), call_is_new=True)
        request.namespace = self._namespace if namespace is None else namespace
        return list((await self._call_in_order("CancelByKey", request)).workflow_ids)

    async def _find(self, kind: Callable[..., J], key: str, namespace: str | None) -> J | None:
        request = FindWorkflowRequest(key=check_text(key, "key"), namespace=self._namespace if namespace is None else namespace)
        found = await call_unless_missing(self._caller, "FindWorkflow", request)
        return None if found is None else kind(found.workflow_id, request.namespace, existing=True, _client=self)

    async def _get(self, job: JobRef) -> JobDetails | None:
        job = self._resolve(job)
        return await get_details(self._caller, job.id, job.namespace)

    async def _retry(self, job: JobRef) -> bool:
        job = self._resolve(job)
        return await retry_run(self._caller, job.id, job.namespace)

    async def _answer(self, job: JobRef, approved: bool, by: str | None, comment: str | None, event: str, event_id: str | None) -> None:
        answer = {name: value for name, value in {"approved": approved, "by": by, "comment": comment}.items() if value is not None}
        await self._signal(job, event, answer, event_id)

    async def _call_in_order(self, method: str, request: Message) -> Message:
        """Makes a call, and repeats it if a node offers another call ID."""
        for _ in range(REPLACEMENTS_MAX):
            try:
                return await self._caller.call(method, request)
            except SwimError as error:
                if not accept_call_id(request, error):
                    raise
        return await self._caller.call(method, request)

    def _resolve(self, job: JobRef) -> JobHandle:
        if isinstance(job, JobDetails):
            return JobHandle(job.id, job.namespace)
        if not isinstance(job, JobHandle | str):
            raise TypeError(f"Pass a job or its ID as a string, not {type(job).__name__}.")
        return JobHandle(job, self._namespace) if isinstance(job, str) else job

    def _handle_of(self, kind: Callable[..., J], namespace: str, response: Message, has_own_key: bool, hint: Any) -> J:
        warnings = tuple(response.warnings)
        for warning in warnings:
            self._warn_once(warning)
        # A generated key exists only if an earlier try of the same call stored it.
        existing = response.existing and has_own_key
        return kind(response.workflow_id, namespace, existing, response.key_unconfirmed, warnings, hint, self)

    def _warn_once(self, warning: str) -> None:
        if warning not in self._warned and len(self._warned) < _WARNINGS_MAX:
            self._warned.add(warning)
            _log.warning("%s", warning)
