"""Lets concurrent calls of `enqueue` share one EnqueueJobs call.

A shared call is only a first try. A job that it doesn't settle promptly is sent again in a call of its own, which has the usual failover,
retries and errors. The job's generated key makes that safe.
"""

import asyncio
import contextlib
import threading
import time
from collections.abc import Hashable

from ._batches import result_of
from ._errors import SwimError
from ._failover import Caller
from ._hosts import check_process
from ._messages import EnqueueJobsRequest, Message
from ._tracing import trace_metadata

# Together, these keep a call far below a node's limits on bytes and entries.
_JOBS_MAX = 100
_JOB_BYTES_MAX = 16 << 10

# A node answers when its slowest job is stored. These are the seconds that the others wait for that job. A node needs longer for a large
# burst, so the time grows with each call in progress.
_WAIT = 0.25
_WAIT_PER_CALL = 0.001
_WAIT_MAX = 5.0

# The seconds for which nothing is shared after a first try has failed, so that a struggling cluster doesn't get every job twice.
_PAUSE = 3.0


class _Group:
    """The jobs of one shared call. The caller with the first job makes the call, so there is no background thread or task."""

    def __init__(self, is_async: bool) -> None:
        self.requests: list[Message] = []
        self.results: list[Message | SwimError] = []
        self.finished: asyncio.Event | threading.Event = asyncio.Event() if is_async else threading.Event()


class SharedCalls:
    """Groups the jobs whose callers are ready to run at the same time. It never waits for more jobs to arrive."""

    def __init__(self, caller: Caller, is_async: bool) -> None:
        self._caller = caller
        self._is_async = is_async
        self._lock = threading.Lock()
        self._open_groups: dict[Hashable, _Group] = {}
        self._calls = 0
        self._paused_until = 0.0
        # A job's own call needs the rest of the time limit.
        self._wait_max = min(_WAIT_MAX, caller.timeout / 2)

    async def enqueue(self, request: Message) -> Message:
        """Returns the node's response to a request for which `can_share` is True, or raises its error."""
        check_process()
        began = time.monotonic()
        with self._lock:
            self._calls += 1
        try:
            result = await self._share(request) if self._calls > 1 and began >= self._paused_until else None
            if isinstance(result, SwimError):
                raise result
            if result is not None:
                return result
            return await self._caller.call("EnqueueJob", request, timeout=self._caller.timeout - (time.monotonic() - began))
        finally:
            with self._lock:
                self._calls -= 1

    async def _share(self, request: Message) -> Message | SwimError | None:
        """Returns None if the job needs a call of its own."""
        if trace := dict(trace_metadata()):
            request.traceparent, request.tracestate = trace.get("traceparent", ""), trace.get("tracestate", "")
        # A job doesn't wait for those that need more replicas, or for another event loop, which may be blocked.
        kind = (request.ack, request.consistency, asyncio.get_running_loop() if self._is_async else None)
        with self._lock:
            group = self._open_groups.get(kind)
            if group is None or len(group.requests) == _JOBS_MAX:
                group = self._open_groups[kind] = _Group(self._is_async)
            index = len(group.requests)
            group.requests.append(request)
        if index == 0:
            await self._send(kind, group)
        elif isinstance(group.finished, asyncio.Event):
            await group.finished.wait()
        elif not group.finished.wait(self._wait_max):
            # A fork or an ill-timed KeyboardInterrupt can leave a group without its first caller.
            self._close(kind, group)
        result = group.results[index] if group.results else None
        return None if _needs_retry(result) else result

    async def _send(self, kind: Hashable, group: _Group) -> None:
        try:
            # The other tasks or threads that are ready get one turn, in which they can join.
            await self._caller.sleep(0)
            self._close(kind, group)
            if len(group.requests) == 1:
                return
            wait = min(self._wait_max, _WAIT + _WAIT_PER_CALL * self._calls)
            with contextlib.suppress(SwimError):
                response = await self._caller.try_once("EnqueueJobs", EnqueueJobsRequest(jobs=group.requests), wait)
                group.results = [result_of(answer) for answer in response.answers]
            if not group.results or any(map(_needs_retry, group.results)):
                self._paused_until = time.monotonic() + _PAUSE
        finally:
            self._close(kind, group)
            group.finished.set()

    def _close(self, kind: Hashable, group: _Group) -> None:
        with self._lock:
            if self._open_groups.get(kind) is group:
                del self._open_groups[kind]


def can_share(request: Message) -> bool:
    """Returns False for a job that is large, or that waits for particular nodes because of its job key or `after`.

    A job with a job key also must not be repeated merely because another was slow. The response would say that it already existed.
    """
    return bool(request.key_is_generated and not request.after and request.ByteSize() <= _JOB_BYTES_MAX)


def _needs_retry(result: Message | SwimError | None) -> bool:
    return isinstance(result, SwimError) and result._is_server_specific
