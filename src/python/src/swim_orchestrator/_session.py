"""Implements the worker's side of docs/reference/worker-protocol.md."""

import itertools
import logging
import math
import random
import threading
import time
from collections.abc import Callable

from ._attempt import Attempt
from ._connection import Connection
from ._durations import backoff
from ._errors import SwimError
from ._executor import Executor
from ._grpc import Channel
from ._messages import Message, WorkerMessage
from ._outbox import Outbox
from ._settings import Address, Settings
from ._token import Token
from ._trust import unreachable

TICK = 0.1

# A node pings every second, so a stream that is silent for this many seconds is dead.
_SILENCE = 4.0

# Silence is counted in ticks instead of elapsed time, so that a process that was suspended first reads what has arrived.
_SILENT_TICKS_MAX = round(_SILENCE / TICK)
_TICKS_TO_CATCH_UP = 3

# The seconds until a new token that was rejected is tried again. Its cluster key may not have reached every node yet.
_TOKEN_RETRY_DELAY = 60.0

_TOKEN_CODES = ("PERMISSION_DENIED", "UNAUTHENTICATED", "TOKEN_REQUIRED", "TOKEN_INVALID", "TOKEN_EXPIRED", "TOKEN_REVOKED", "TLS_REQUIRED")

_log = logging.getLogger(__package__)


class Session:
    """Keeps a stream to some node open, and starts and stops attempts as that node directs.

    Attempts outlive streams: each stays until a node releases it. One thread calls `stay_connected`, and another calls `tick`.
    """

    def __init__(self, settings: Settings, hello: Message, executor: Executor, new_attempt: Callable[[Message, Outbox], Attempt]) -> None:
        self._settings = settings
        self._hello = hello
        self._new_attempt = new_attempt
        self._executor = executor
        self._lock = threading.Lock()
        self._attempts: dict[str, Attempt] = {}
        self._connection: Connection | None = None
        self._closed = threading.Event()
        self._is_draining = False
        self._was_accepted = False
        self._lease_ends_at = math.inf
        self._ticks_since_ping = 0
        self._is_stalled = False
        self._numbers = itertools.count(1)
        self._accepted_token: Token | None = None
        self._rejected_token: Token | None = None
        self._token_retry_at = 0.0

    @property
    def is_connected(self) -> bool:
        connection = self._connection
        return connection is not None and connection.ping is not None

    @property
    def is_drained(self) -> bool:
        """Whether the worker has no attempts, and no node can still assign one."""
        with self._lock:
            ping = self._connection.ping if self._connection else None
            return not self._attempts and (ping is None or ping.drained)

    def stay_connected(self) -> None:
        """Blocks until `close`. Raises SwimError if the first round ends with a rejection that retrying can't change."""
        # Workers with the same list of nodes spread over them.
        servers = random.SystemRandom().sample(self._settings.servers, len(self._settings.servers))
        failures = 0
        errors: dict[Address, SwimError] = {}
        for address in itertools.cycle(servers):
            was_accepted, errors[address] = self._use_node(address)
            if self._closed.is_set():
                return
            if not self._was_accepted and (rejection := next(filter(self._is_hopeless, errors.values()), None)):
                if len(errors) == len(servers):
                    raise rejection
                continue
            failures = 1 if was_accepted else failures + 1
            # During an outage, each node is reported in rounds 1, 2, 4 and so on.
            level = logging.WARNING if math.ceil(failures / len(servers)).bit_count() == 1 else logging.DEBUG
            _log.log(level, "The worker is not connected, and keeps trying. %s", errors[address])
            if self._closed.wait(backoff(failures, 0.02, 1)):
                return

    def tick(self) -> None:
        """Enforces the timeouts, and sends the messages that attempts have held back."""
        with self._lock:
            attempts, connection = list(self._attempts.values()), self._connection
            self._ticks_since_ping += 1
            is_lease_lost = self._ticks_since_ping >= _TICKS_TO_CATCH_UP and time.monotonic() >= self._lease_ends_at
        if connection:
            connection.silent_ticks += 1
            if connection.silent_ticks > _SILENT_TICKS_MAX:
                connection.close()
        self._check_stall()
        if is_lease_lost and (count := sum(attempt.cancel("LEASE_LOST") for attempt in attempts)):
            _log.warning("Cancelled %d attempts, because no node has answered and their lease has ended.", count)
        for attempt in attempts:
            _check_lease(attempt)
            attempt.outbox.flush()

    def drain(self) -> None:
        """Asks the node to assign no new tasks."""
        with self._lock:
            self._is_draining = True
            if self._connection and self._connection.ping is not None:
                self._connection.send({"drain": True})

    def cancel_all(self, reason: str) -> int:
        """Returns the number of handlers that were asked to stop."""
        with self._lock:
            attempts = list(self._attempts.values())
        return sum(attempt.cancel(reason) for attempt in attempts)

    def close(self) -> int:
        """Returns the number of attempts whose outcome no node has confirmed."""
        with self._lock:
            self._closed.set()
            if self._connection:
                self._connection.close()
            return len(self._attempts)

    def _is_hopeless(self, error: SwimError) -> bool:
        return error.code == "INVALID_ARGUMENT" or (error.code in _TOKEN_CODES and not self._settings.can_change)

    def _check_stall(self) -> None:
        self._executor.tick()
        with self._lock:
            was_stalled, self._is_stalled = self._is_stalled, self._executor.is_stalled
            if was_stalled == self._is_stalled:
                return
            # The node must hear of the stall first, or it would assign the returned tasks to this worker again.
            if self._connection and self._connection.ping is not None:
                self._send_heartbeat(self._connection)
            attempts = list(self._attempts.values())
        if was_stalled:
            _log.info("The worker takes tasks again.")
            return
        count = sum(attempt.hand_back() for attempt in attempts)
        # A worker with one slot can block without delaying another task.
        level = logging.DEBUG if self._hello.total_slots == 1 else logging.WARNING
        _log.log(level, "The worker takes no tasks for now, and has returned %d to the cluster. %s", count, self._executor.describe_stall())

    def _send_heartbeat(self, connection: Connection) -> None:
        connection.send({"heartbeat": True, "stalled": self._is_stalled or connection.is_renewing})

    def _check_token(self, connection: Connection) -> None:
        """Replaces a stream whose token file has changed, because a stream keeps the grants with which it was opened.

        That takes two pings. The reply to the first stops the assignments, because one that is on its way would count as lost.
        """
        if connection.is_renewing:
            connection.finish()
            return
        token = self._settings.read_token()
        if token != connection.token and (token != self._rejected_token or time.monotonic() >= self._token_retry_at):
            _log.info("The token file has changed, so the worker reconnects.")
            connection.is_renewing = True

    def _use_node(self, address: Address) -> tuple[bool, SwimError]:
        """Stays with one node through changes of the token. Returns whether it accepted a stream, and why the last one ended."""
        was_accepted = False
        while True:
            token = self._settings.read_token()
            connection, error = self._connect(address, token)
            # A mistake in the token file must not cost the running attempts their leases.
            if connection is None and self._accepted_token not in (None, token) and error.code in (*_TOKEN_CODES, "TLS_FAILED"):
                if token != self._rejected_token:
                    _log.warning("The worker's new token was rejected, so it tries the previous one. %s", error)
                self._rejected_token, self._token_retry_at = token, time.monotonic() + _TOKEN_RETRY_DELAY
                connection, last_error = self._connect(address, self._accepted_token)
                error = last_error if connection else error
            was_accepted = was_accepted or connection is not None
            if connection is None or not connection.is_renewing or self._closed.is_set():
                return was_accepted, error

    def _connect(self, address: Address, token: Token | None) -> tuple[Connection | None, SwimError]:
        """Serves one stream. Returns its connection if the node accepted it, and why it ended."""
        try:
            channel = Channel(address, token, _SILENCE)
        except SwimError as error:
            return None, error
        hello = WorkerMessage(hello=self._hello)
        connection = Connection(next(self._numbers), hello, token)
        try:
            with self._lock:
                if not self._closed.is_set():
                    hello.hello.tokens.extend(self._attempts)
                    connection.stream = channel.connect_worker(connection.outgoing(), token)
                    self._connection = connection
            for message in connection.stream or ():
                self._receive(connection, message)
            reason = unreachable(address, "it has closed the stream")
        except SwimError as error:
            is_silent = connection.silent_ticks > _SILENT_TICKS_MAX
            reason = unreachable(address, f"it has been silent for {_SILENCE:g} seconds") if is_silent else error
        finally:
            with self._lock:
                self._connection = None
            connection.close()
            channel.close()
        return None if connection.ping is None else connection, reason

    def _receive(self, connection: Connection, message: Message) -> None:
        # A node that keeps a finished stream open counts as silent.
        if not connection.is_finished:
            connection.silent_ticks = 0
        kind, token = message.WhichOneof("kind"), message.token
        attempt = self._attempts.get(token)
        if kind == "ping":
            self._on_ping(connection, message.ping)
        elif kind == "batch":
            for part in message.batch.messages:
                self._receive(connection, part)
        elif attempt is None:
            if kind == "assignment":
                self._start(token, message.assignment)
        elif kind == "cancel":
            attempt.cancel(message.cancel or "CANCELLED")
        elif kind == "lease_until_unix_ms":
            attempt.lease_until_unix_ms = message.lease_until_unix_ms
        elif kind == "release":
            attempt.cancel("RELEASED")
            with self._lock:
                del self._attempts[token]

    def _on_ping(self, connection: Connection, ping: Message) -> None:
        self._check_token(connection)
        with self._lock:
            is_first, connection.ping = connection.ping is None, ping
            self._lease_ends_at, self._ticks_since_ping = time.monotonic() + ping.lease_ms / 1000, 0
            # A heartbeat invites assignments, so the request to drain goes first.
            if is_first and self._is_draining:
                connection.send({"drain": True})
            self._send_heartbeat(connection)
            if not is_first:
                return
            self._was_accepted, self._accepted_token = True, connection.token
            # Running attempts go first, so that their deadline extensions don't wait behind large results.
            for attempt in sorted(self._attempts.values(), key=lambda attempt: attempt.outbox.has_ended):
                connection.send(attempt.outbox)
        _log.info("Worker %s is connected to node %s.", self._hello.worker_id, ping.node)

    def _start(self, token: str, assignment: Message) -> None:
        attempt = self._new_attempt(assignment, Outbox(token, self._wake))
        with self._lock:
            if self._closed.is_set():
                return
            self._attempts[token] = attempt
            is_stalled = self._is_stalled
        _check_lease(attempt)
        if is_stalled:
            attempt.hand_back()
        else:
            attempt.start()

    def _wake(self, outbox: Outbox) -> None:
        # Log entries are sent only once, and would be lost on a stream that the node rejects. The first ping queues every outbox.
        connection = self._connection
        if connection and connection.ping is not None:
            connection.send(outbox)


def _check_lease(attempt: Attempt) -> None:
    if 0 < attempt.lease_until_unix_ms <= time.time() * 1000:
        attempt.cancel("LEASE_LOST")
