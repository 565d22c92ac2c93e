"""Defines what a handler knows about its attempt, and how it reports to the cluster."""

import logging
import math
import threading
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ._copies import current
from ._durations import Duration, to_milliseconds
from ._errors import Cancelled, PermanentError
from ._json_reader import read_json
from ._json_writer import write_json
from ._lost_data import reject_lost_data
from ._outbox import Outbox
from ._recorder import Recorder

_CHECKPOINT_BYTES_MAX = 32 * 1024


class _CancelReason:
    """A field that records whether it was read while it had a value. A handler that returns after that may have stopped early."""

    def __get__(self, job: "Context | None", _: object = None) -> str | None:
        if job is None:
            return None
        reason: str | None = vars(job)["_cancel_reason"]
        if reason is not None:
            job._has_seen_cancellation = True
        return reason

    def __set__(self, job: "Context", reason: str | None) -> None:
        vars(job)["_cancel_reason"] = reason


@dataclass(kw_only=True, eq=False)
class Context:
    """The first argument of every handler. Its methods are thread-safe, and only `sleep` blocks.

    To call a handler in a unit test, create a context with the attributes that the handler reads: `Context(attempt=2)`. Such a context
    also has `logs`, `progress_reports`, `checkpoints` and `simulate_cancellation`, which raise AttributeError in a worker.

    Attributes:
        handler: The name under which the handler was called.
        namespace: The namespace of the job or workflow.
        workflow_id: The ID of the job or workflow.
        task_id: The ID of the task in its workflow.
        attempt: The attempt number, starting at 1.
        is_last_attempt: Whether the task fails permanently if this attempt fails.
        idempotency_key: A key that is the same for every attempt. Pass it to other systems, so that a retry repeats no effect.
        fencing_token: A number that increases each time the task is assigned.
        headers: The headers of the submission. Jobs and workflows that the handler enqueues inherit them.
        traceparent: The W3C trace context of the submitter, or an empty string.
        tracestate: The W3C tracestate that accompanies traceparent.
        last_checkpoint: The checkpoint that this attempt or an earlier one saved last, as plain JSON values, or None.
        cancel_reason: Why the attempt must stop, such as CANCELLED, TIMEOUT, LEASE_LOST or SHUTDOWN. Until then, it is None.
    """

    handler: str = ""
    namespace: str = "default"
    workflow_id: str = ""
    task_id: str = ""
    attempt: int = 1
    is_last_attempt: bool = False
    idempotency_key: str = ""
    fencing_token: int = 0
    headers: Mapping[str, str] = field(default_factory=dict, repr=False)
    traceparent: str = ""
    tracestate: str = ""
    last_checkpoint: Any = field(default=None, repr=False)
    cancel_reason: _CancelReason = _CancelReason()
    _has_seen_cancellation: bool = field(default=False, init=False, repr=False)
    _has_finished: bool = field(default=False, init=False, repr=False)
    _hidden_headers: Mapping[str, str] = field(default_factory=dict, repr=False)
    _outbox: Outbox = field(default_factory=Recorder, repr=False)

    @property
    def cancelled(self) -> bool:
        """Whether the attempt must stop. An asynchronous handler also gets asyncio.CancelledError."""
        return self.cancel_reason is not None

    def raise_if_cancelled(self) -> None:
        """Raises Cancelled if the attempt must stop. Python can't interrupt a thread, so call this regularly in long loops."""
        if self.cancelled:
            raise Cancelled(self.cancel_reason)

    def sleep(self, duration: Duration) -> None:
        """Blocks like time.sleep, but raises Cancelled as soon as the attempt must stop. Use asyncio.sleep in an asynchronous handler."""
        self.raise_if_cancelled()
        self._woken.wait(to_milliseconds(duration, "duration") / 1000)
        self.raise_if_cancelled()

    def progress(self, fraction: float, message: str = "") -> None:
        """Reports how much of the work is complete, from 0 to 1. This also resets the heartbeat timeout."""
        self._outbox.progress(0.0 if math.isnan(fraction) else min(1.0, max(0.0, float(fraction))), str(message))

    def checkpoint(self, value: object) -> None:
        """Saves up to 32 KiB for the next attempt, which finds the value in `last_checkpoint`. A crash can lose the latest checkpoint."""
        text = write_json(value, "The checkpoint")
        reject_lost_data(value, Any, "The checkpoint")
        if (size := len(text.encode())) > _CHECKPOINT_BYTES_MAX:
            message = f"The checkpoint has {size} bytes, and {_CHECKPOINT_BYTES_MAX} are allowed. Save a position instead of the data."
            raise PermanentError(message, code="CHECKPOINT_TOO_LARGE")
        self.last_checkpoint = read_json(text, Any, "The checkpoint")
        self._outbox.checkpoint(text)

    def log(self, text: str, level: str = "info") -> None:
        """Adds an entry to the attempt's log, which `swim logs` and the dashboard show. The usual levels are info, warn and error."""
        self._outbox.log(str(level), str(text))

    def extend_deadline(self, duration: Duration) -> None:
        """Extends the timeout, so that the attempt can run for at least this long from now."""
        self._outbox.extend(to_milliseconds(duration, "duration") / 1000)

    @property
    def logs(self) -> list[tuple[str, str]]:
        """In a unit test, the level and the text of each call of `log`."""
        return self._recorder().logs

    @property
    def progress_reports(self) -> list[tuple[float, str]]:
        """In a unit test, the fraction and the message of each call of `progress`."""
        return self._recorder().progress_reports

    @property
    def checkpoints(self) -> list[Any]:
        """In a unit test, each saved checkpoint, as a later attempt would find it in `last_checkpoint`."""
        return self._recorder().checkpoints

    def simulate_cancellation(self, reason: str = "CANCELLED", *, after_checkpoints: int = 0) -> None:
        """In a unit test, tells the handler to stop. To test how an asynchronous handler reacts to CancelledError, also cancel its task.

        Args:
            reason: The value for `cancel_reason`.
            after_checkpoints: Postpones the cancellation until the handler has saved this many checkpoints.
        """
        recorder = self._recorder()

        def cancel_if_due() -> None:
            if len(recorder.checkpoints) >= after_checkpoints:
                self._cancel(reason)

        recorder.on_checkpoint = cancel_if_due
        cancel_if_due()

    @property
    def _woken(self) -> threading.Event:
        # Few attempts sleep or are cancelled, so the event is created at its first use. setdefault gives all threads the same one.
        event: threading.Event = vars(self).setdefault("_event", threading.Event())
        return event

    def _cancel(self, reason: str) -> None:
        self.cancel_reason = reason
        self._woken.set()

    def _recorder(self) -> Recorder:
        if not isinstance(self._outbox, Recorder):
            raise AttributeError("This member exists only on a Context that a unit test has created, and not in a worker.")
        return self._outbox


class AttemptLogHandler(logging.Handler):
    """Copies what handlers log with the logging module to the log of their attempt.

    Install it once: `logging.getLogger().addHandler(AttemptLogHandler())`.
    """

    def emit(self, record: logging.LogRecord) -> None:
        """Adds the record to the log of the attempt that is running in this thread or task, if any."""
        if (job := current.get()) is None or record.name == __package__:
            return
        levels = [(logging.ERROR, "error"), (logging.WARNING, "warn"), (logging.INFO, "info")]
        try:
            job.log(self.format(record), next((name for least, name in levels if record.levelno >= least), "debug"))
        except Exception:
            self.handleError(record)
