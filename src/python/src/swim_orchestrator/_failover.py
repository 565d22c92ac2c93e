"""Makes calls with failover and retries.

The client's logic is written once, as coroutines. With `is_async` off, they block instead of suspending, and `run_blocking` runs them
without an event loop.
"""

import asyncio
import itertools
import logging
import threading
import time
from collections import Counter
from collections.abc import Callable, Coroutine
from typing import Any, NamedTuple, TypeVar

from ._durations import backoff
from ._errors import SwimError
from ._grpc import Channel, Metadata, check_process, is_forked
from ._messages import Message
from ._settings import Address, Settings
from ._token import Token
from ._tracing import trace_metadata
from ._trust import unreachable

T = TypeVar("T")

CONNECTION_CODES = ("UNREACHABLE", "TIMEOUT", "TLS_FAILED")

# The seconds that a node has to answer. The time doubles whenever that node has used it up.
_SERVER_TIMEOUT = 5.0

# A try with fewer seconds than this would hide the real cause behind a timeout.
_LAST_TRY = 0.25

# A NAT or firewall silently forgets an idle connection, and the next call on it would hang. Connecting again is much faster.
_IDLE_MAX = 20.0

_log = logging.getLogger(__package__)


def run_blocking(operation: Coroutine[Any, Any, T]) -> T:
    """Runs a coroutine that never suspends."""
    try:
        operation.send(None)
    except StopIteration as finished:
        result: T = finished.value
        return result
    raise AssertionError("A blocking operation has suspended.")


def is_transient(error: SwimError) -> bool:
    """Returns True if the failure may pass by itself. A server that has presented the wrong certificate will present it again."""
    return error.retryable and error.code != "TLS_FAILED"


class _Server:
    """Shares one channel to a node between calls. After a failure, the channel is replaced, so that trust is established again."""

    def __init__(self, address: Address) -> None:
        self.address = address
        self._lock = threading.Lock()
        self._opening: threading.Lock | None = None
        self._channel: Channel | None = None
        self._users: Counter[Channel] = Counter()
        self._failure: tuple[float, SwimError] | None = None
        # This is wall-clock time, because the monotonic clock may stop while a serverless function is frozen.
        self._used_at = 0.0

    def borrow(self, token: Token | None) -> Channel | None:
        """Returns the open channel if it was recently used, and verified for this token's root. Pass it to `release` afterward."""
        with self._lock:
            is_stale = abs(time.time() - self._used_at) > _IDLE_MAX
            if self._channel is None or is_stale or self._channel.pin != (token.pin if token else None):
                return None
            self._users[self._channel] += 1
            return self._channel

    def open(self, token: Token | None, requested_at: float, deadline: float) -> None:
        """Blocks until there is a channel. Concurrent callers share one handshake, and its failure."""
        # gevent may patch the process after the client was created. An unpatched lock would block the greenlet that holds it.
        with self._lock:
            self._opening = self._opening or threading.Lock()
        if not self._opening.acquire(timeout=max(0, deadline - time.monotonic())):
            raise unreachable(self.address, "timed out")
        try:
            if channel := self.borrow(token):
                self.release(channel, is_broken=False)
            elif self._failure and self._failure[0] > requested_at:
                raise self._failure[1]
            else:
                self._open(token, deadline)
        finally:
            self._opening.release()

    def release(self, channel: Channel, is_broken: bool) -> None:
        with self._lock:
            self._users[channel] -= 1
            if channel is self._channel:
                self._used_at = time.time()
            if is_broken and channel is self._channel:
                self._channel = None
        self._close_unused()

    def replace(self, channel: Channel | None) -> None:
        """Calls in progress finish on the previous channel."""
        with self._lock:
            self._channel, self._used_at = channel, time.time()
            if channel:
                self._users[channel] = 0
        self._close_unused()

    def _open(self, token: Token | None, deadline: float) -> None:
        try:
            self.replace(Channel(self.address, token, max(0.01, deadline - time.monotonic())))
        except SwimError as error:
            self._failure = (time.monotonic(), error)
            raise

    def _close_unused(self) -> None:
        with self._lock:
            unused = [channel for channel, users in self._users.items() if users == 0 and channel is not self._channel]
            for channel in unused:
                del self._users[channel]
        for channel in unused:
            channel.close()


class Caller:
    """Starts each call at the node that answered last, and tries the others while the failures are specific to a node."""

    def __init__(self, settings: Settings, timeout: float, is_async: bool) -> None:
        self.timeout = timeout
        self._settings = settings
        self._is_async = is_async
        self._servers = [_Server(address) for address in settings.servers]
        self._current = 0
        self._is_closed = False

    async def call(
        self,
        method: str,
        request: Message,
        *,
        wait: float = 0,
        timeout: float | None = None,
        check: Callable[[Message], None] | None = None,
    ) -> Message:
        """Makes a call that is safe to repeat, until its time is used up or no failure is transient.

        `wait` is how long the node may hold the call, in addition to the timeout. `check` can reject a response by raising SwimError.
        """
        deadline = time.monotonic() + (self.timeout if timeout is None else timeout) + wait
        failures: dict[Address, _Failure] = {}
        for round_number in itertools.count(1):
            first = self._current
            for step in range(len(self._servers)):
                index = (first + step) % len(self._servers)
                server = self._servers[index]
                earlier = failures.get(server.address)
                limit = _SERVER_TIMEOUT * 2 ** (min(earlier.timeouts, 20) if earlier else 0)
                try_deadline = min(deadline, time.monotonic() + limit + wait)
                try:
                    response = await self._try(server, method, request, trace_metadata(), try_deadline)
                    if check:
                        check(response)
                except SwimError as error:
                    if not error._is_server_specific:
                        raise
                    _log.debug("%s failed at %s: %s", method, server.address, error)
                    failures[server.address] = _failure_after(earlier, error)
                    self._current = (index + 1) % len(self._servers)
                    if time.monotonic() >= deadline:
                        break
                else:
                    self._current = index
                    return response
            errors = [each.error for each in failures.values()]
            failure = _summarize(errors)
            spare = deadline - time.monotonic() - _LAST_TRY
            if spare <= failure.retry_after or not any(map(is_transient, errors)):
                break
            await self.sleep(min(spare, max(backoff(round_number, 0.1, 2), failure.retry_after)))
        raise failure

    async def try_once(self, method: str, request: Message, timeout: float) -> Message:
        """Makes a call on behalf of several callers, without failover, and without the trace context of any one of them."""
        return await self._try(self._servers[self._current], method, request, [], time.monotonic() + timeout)

    async def sleep(self, seconds: float) -> None:
        if self._is_async:
            await asyncio.sleep(seconds)
        else:
            time.sleep(seconds)

    def close(self) -> None:
        self._is_closed = True
        for server in [] if is_forked() else self._servers:
            server.replace(None)

    async def _try(self, server: _Server, method: str, request: Message, trace: Metadata, deadline: float) -> Message:
        check_process()
        if self._is_closed:
            raise RuntimeError("The client is closed. Create a new one.")
        token = self._settings.read_token()
        if (channel := server.borrow(token)) is None:
            if self._is_async:
                await asyncio.to_thread(server.open, token, time.monotonic(), deadline)
            else:
                server.open(token, time.monotonic(), deadline)
            if (channel := server.borrow(token)) is None:
                raise unreachable(server.address, "the connection was cut")
        is_broken = False
        try:
            timeout = max(0.01, deadline - time.monotonic())
            if self._is_async:
                return await channel.call_async(method, request, trace, token, timeout)
            return channel.call(method, request, trace, token, timeout)
        except SwimError as error:
            is_broken = error.code in CONNECTION_CODES
            raise
        finally:
            server.release(channel, is_broken)


class _Failure(NamedTuple):
    """How the tries of one call have failed at one node. `cause` is the last error that wasn't a timeout."""

    error: SwimError
    timeouts: int
    cause: SwimError | None


def _failure_after(earlier: _Failure | None, error: SwimError) -> _Failure:
    timeouts, cause = (earlier.timeouts, earlier.cause) if earlier else (0, None)
    if error.code != "TIMEOUT":
        return _Failure(error, timeouts, error)
    if cause:
        error = SwimError(error.code, f"{error.message} An earlier try failed with {cause}", retryable=True)
    return _Failure(error, timeouts + 1, cause)


def _rank(error: SwimError) -> int:
    """A node's own error says more than a failed handshake or a timeout, which say more than an unreachable node."""
    return CONNECTION_CODES.index(error.code) if error.code in CONNECTION_CODES else len(CONNECTION_CODES)


def _summarize(failures: list[SwimError]) -> SwimError:
    best = max(failures, key=_rank)
    if best.code not in CONNECTION_CODES:
        return best
    advice = " Start a node, or set SWIM_SERVER to the gRPC addresses of your nodes." if best.code == "UNREACHABLE" else ""
    return SwimError(best.code, " ".join(failure.message for failure in failures) + advice, retryable=True)
