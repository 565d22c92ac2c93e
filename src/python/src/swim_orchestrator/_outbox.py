"""Buffers the messages that an attempt has for its node."""

import threading
import time
from collections import deque
from collections.abc import Callable
from typing import Any, TypeAlias

from ._json_writer import well_formed

# The fields of a WorkerMessage. The connection creates the message, because several outputs can share one.
MessageFields: TypeAlias = dict[str, Any]

_TEXT_LENGTH_MAX = 8 * 1024
_LOG_LENGTH_MAX = 80 * 1024
_ENTRY_OVERHEAD = 16

# The shortest time between two sends of progress or log entries, in seconds.
_SEND_INTERVAL = 0.02


def truncate(text: str) -> str:
    """Returns as much of a text as a node reads. An oversized message would close the stream that all attempts share."""
    return well_formed(text[:_TEXT_LENGTH_MAX])


class Outbox:
    """Keeps the latest message of each kind and the tail of the log, so that a handler never waits and memory is bounded.

    This class is thread-safe. `wake` is called when there are messages to `take`, unless some were taken just before. The owner must
    therefore also call `flush` regularly.
    """

    def __init__(self, token: str = "", wake: Callable[["Outbox"], None] = lambda _: None) -> None:
        self._token = token
        self._wake = wake
        # Reentrant, because a finalizer or a signal handler can log while this thread holds the lock.
        self._lock = threading.RLock()
        self._log: deque[tuple[str, str]] = deque()
        self._log_length = 0
        self._dropped = 0
        self._latest: dict[str, object] = {}
        self._unsent: set[str] = set()
        self._with_stopped: dict[str, object] = {}
        self._deadline = 0.0
        self._connection = 0
        self._next_send = 0.0
        self._is_queued = False
        self.has_ended = False

    def progress(self, fraction: float, message: str) -> None:
        self._put("progress", {"fraction": fraction, "message": truncate(message)})

    def checkpoint(self, json: str) -> None:
        self._put("checkpoint_json", json)

    def extend(self, seconds: float) -> None:
        with self._lock:
            self._deadline = max(self._deadline, time.monotonic() + seconds)
            # The remaining time is calculated when the message is sent.
            self._put("extend_ms", None)

    def log(self, level: str, text: str) -> None:
        level, text = truncate(level[:_ENTRY_OVERHEAD]), truncate(text)
        with self._lock:
            if self.has_ended:
                return
            self._log.append((level, text))
            self._log_length += _ENTRY_OVERHEAD + len(text)
            while self._log_length > _LOG_LENGTH_MAX:
                self._log_length -= _ENTRY_OVERHEAD + len(self._log.popleft()[1])
                self._dropped += 1
            self.flush()

    def end(self, kind: str, value: object) -> None:
        """Queues the final message. Later messages are ignored."""
        with self._lock:
            self._next_send = 0
            self._put(kind, value)
            self.has_ended = True

    def end_unfinished(self, output_json: str, first_checkpoint_json: str) -> None:
        """Queues the final message of a handler that has returned after its cancellation. A compensation still gets the output."""
        with self._lock:
            has_advanced = self._latest.get("checkpoint_json", first_checkpoint_json) != first_checkpoint_json
            self._with_stopped = {"unfinished": {"output_json": output_json, "checkpoint_advanced": has_advanced}}
            self.end("stopped", True)

    def end_not_started(self) -> None:
        """Queues the final message of an attempt whose handler was never called, which the node doesn't count as a failure."""
        with self._lock:
            self._with_stopped = {"not_started": True}
            self.end("stopped", True)

    def flush(self) -> None:
        with self._lock:
            if (self._unsent or self._log) and not self._is_queued and time.monotonic() >= self._next_send:
                self._is_queued = True
                self._wake(self)

    def take(self, connection: int) -> list[MessageFields]:
        """Returns the messages that the connection with this number hasn't sent, with the final message last."""
        with self._lock:
            # The writer of a closed connection can still be running, and must not take messages from its successor.
            if connection < self._connection:
                return []
            if connection > self._connection:
                self._connection, self._unsent = connection, set(self._latest)
            now = time.monotonic()
            if self._dropped:
                self._log.appendleft(("warn", f"{self._dropped} entries were dropped."))
            messages: list[MessageFields] = []
            while self._log:
                level, text = self._log.popleft()
                messages.append({"token": self._token, "log": {"level": level, "text": text}})
            if "extend_ms" in self._unsent:
                self._latest["extend_ms"] = max(0, round((self._deadline - now) * 1000))
            for kind, value in self._latest.items():
                if kind in self._unsent:
                    messages.append({"token": self._token, kind: value, **(self._with_stopped if kind == "stopped" else {})})
            self._unsent.clear()
            self._log_length = self._dropped = 0
            self._is_queued = False
            if messages:
                self._next_send = now + _SEND_INTERVAL
            return messages

    def _put(self, kind: str, value: object) -> None:
        with self._lock:
            if not self.has_ended:
                self._latest[kind] = value
                self._unsent.add(kind)
                self.flush()
