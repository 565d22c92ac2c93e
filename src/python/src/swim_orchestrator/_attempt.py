"""Runs one attempt, and converts the handler's result or exception into the final message."""

import asyncio
import contextlib
import inspect
import logging
import threading
import traceback
from collections.abc import Awaitable, Callable
from types import MappingProxyType
from typing import Any

from ._context import Context, current
from ._documents import ChildWorkflow, fields_of_workflow
from ._errors import Cancelled, PermanentError, Snooze, TaskError
from ._executor import Executor
from ._handler import Handler
from ._json_reader import Mismatch, read_json
from ._json_writer import write_json
from ._lost_data import reject_lost_data
from ._messages import Message
from ._outbox import Outbox, truncate
from ._sensitive import HEADER, describe_without_values

SHUTDOWN = "SHUTDOWN"

_OUTPUT_BYTES_MAX = 2 << 20
_TRACEBACK_LENGTH_MAX = 8_000

# These headers control failure reports, inherited labels and masking. A handler must not copy them to other jobs.
_INTERNAL_HEADERS = ("swim-from-report", "swim-report-limit", "swim-labels", HEADER)

# The task IDs of jobs and of the steps of workflow methods. During a deployment, another worker may be able to read their arguments.
_TASKS_THAT_RETRY_MISMATCHES = ("swim-job", "swim-step")

_log = logging.getLogger(__package__)


class Attempt:
    """One execution of a task. Whatever the handler raises ends only this attempt, never the worker."""

    def __init__(self, assignment: Message, handler: Handler[..., Any] | None, outbox: Outbox, executor: Executor) -> None:
        self.outbox = outbox
        self.lease_until_unix_ms: int = assignment.lease_until_unix_ms
        self._assignment = assignment
        self._handler = handler
        self._executor = executor
        self._has_sensitive_values = bool(assignment.headers.get(HEADER) or (handler and handler._sensitive_paths))
        self._lock = threading.Lock()
        self._task: asyncio.Task[None] | None = None
        self._is_awaiting = False
        self._is_cancelled = False
        self._context = Context(
            handler=assignment.tool,
            namespace=assignment.namespace,
            workflow_id=assignment.workflow_id,
            task_id=assignment.task_id,
            attempt=assignment.attempt,
            is_last_attempt=assignment.last_attempt,
            idempotency_key=assignment.idempotency_key,
            fencing_token=assignment.fencing_token,
            headers=MappingProxyType({name: value for name, value in assignment.headers.items() if name not in _INTERNAL_HEADERS}),
            traceparent=assignment.traceparent,
            tracestate=assignment.tracestate,
            _labels=assignment.headers.get("swim-labels", ""),
            _outbox=outbox,
        )

    def start(self) -> None:
        try:
            if self._handler and inspect.iscoroutinefunction(self._handler._function):
                self._start_task(self._call)
            else:
                self._executor.in_thread(self._run)
        except RuntimeError as error:
            # The system has no more threads, or the application has closed its event loop.
            self._fail(error)

    def cancel(self, reason: str) -> bool:
        """Asks the handler to stop. Returns False if it has finished or was already asked."""
        with self._lock:
            if self.outbox.has_ended or self._is_cancelled:
                return False
            self._is_cancelled = True
            self._context.cancel_reason = reason
        self._context._woken.set()
        if self._task:
            with contextlib.suppress(RuntimeError):
                self._executor.in_loop(self._cancel_task)
        return True

    def _run(self) -> None:
        current.set(self._context)
        try:
            result = self._call()
            # A synchronous decorator or a lambda can hide an asynchronous function.
            if inspect.isawaitable(result):
                self._start_task(lambda: result)
            else:
                self._succeed(result)
        except BaseException as error:
            self._fail(error)

    def _start_task(self, call: Callable[[], Any]) -> None:
        def create() -> None:
            self._task = asyncio.create_task(self._run_async(call), name=self._context.handler)

        self._executor.in_loop(create)

    async def _run_async(self, call: Callable[[], Awaitable[object]]) -> None:
        current.set(self._context)
        try:
            self._is_awaiting = True
            self._context.raise_if_cancelled()
            self._succeed(await call())
        except BaseException as error:
            # When the application's own loop ends, asyncio.run cancels all tasks. That must not use up an attempt.
            if not self._executor.owns_loop and self._task and self._task.cancelling():
                self._context.cancel_reason = self._context.cancel_reason or SHUTDOWN
            self._fail(error)

    def _cancel_task(self) -> None:
        # A task that is cancelled before its first step never runs, and so couldn't report. It checks the context instead.
        if self._task and self._is_awaiting:
            self._task.cancel(self._context.cancel_reason)

    def _call(self) -> Any:
        assignment = self._assignment
        self._context.raise_if_cancelled()
        if self._handler is None:
            raise TaskError(f"This worker has no handler {assignment.tool}.", code="UNKNOWN_TOOL")
        if assignment.HasField("decide"):
            raise PermanentError(f"{assignment.tool} is a Python handler, and can't run as a workflow method.", code="NOT_A_METHOD")
        if assignment.checkpoint_json:
            self._context.last_checkpoint = read_json(assignment.checkpoint_json, Any, "The checkpoint")
        is_call = assignment.task_id in _TASKS_THAT_RETRY_MISMATCHES
        try:
            arguments = self._handler._parameters.read(assignment.arguments_json, in_part=not is_call)
        except Mismatch as error:
            kind = TaskError if is_call else PermanentError
            raise kind(str(error), code="INVALID_ARGUMENT") from None
        return self._handler(self._context, **arguments)

    def _succeed(self, result: object) -> None:
        # The handler has had its effect, so a result that can't be sent must not make it run again.
        try:
            if isinstance(result, ChildWorkflow):
                workflow = fields_of_workflow(result.document, result.input)
                size = sum(len(text.encode()) for text in workflow.values())
            else:
                if self._handler is not None:
                    reject_lost_data(result, self._handler._parameters.result_hint, "The result")
                # A secret has passed that check only if the return type declares it, and so the handler has marked it.
                workflow, output = None, write_json(result, "The result", set())
                size = len(output.encode())
        except Exception as error:
            self._report(PermanentError(_text_of(error), code="INVALID_RESULT"))
            return
        if size > _OUTPUT_BYTES_MAX:
            message = f"The result has {size} bytes, and {_OUTPUT_BYTES_MAX} are allowed. Store it elsewhere, and return a reference."
            self._report(PermanentError(message, code="RESULT_TOO_LARGE"))
        elif self._context._has_seen_cancellation:
            # The work may be incomplete. Only the node knows whether the stop counts as an interruption, a timeout or a cancellation.
            self.outbox.end_unfinished("" if workflow else output, self._assignment.checkpoint_json)
        elif workflow:
            self.outbox.end("workflow", workflow)
        else:
            self.outbox.end("output_json", output)

    def _fail(self, error: BaseException) -> None:
        # A TaskGroup wraps the exception of the task that has failed.
        while isinstance(error, BaseExceptionGroup) and len(error.exceptions) == 1:
            error = error.exceptions[0]
        reason = self._context.cancel_reason
        if isinstance(error, Snooze):
            message = f"The handler has snoozed for {error.delay:g} seconds."
            self.outbox.end("failure", {"code": "SNOOZED", "message": message, "retry_after_ms": round(error.delay * 1000), "snooze": True})
        # Libraries react to a cancellation with their own exceptions, so the context decides whether this is an interruption.
        elif reason == SHUTDOWN or (reason and not isinstance(error, TaskError)):
            self.outbox.end("stopped", True)
            if not isinstance(error, Cancelled | asyncio.CancelledError):
                text, details = self._loggable(error, _text_of(error), error)
                _log.info("%s raised %s after its cancellation: %s", self._context.handler, type(error).__name__, text, exc_info=details)
        else:
            self._report(error)

    def _report(self, error: BaseException) -> None:
        job = self._context
        is_explicit = isinstance(error, TaskError)
        # A subclass of TaskError might not have called the constructor.
        code = str(getattr(error, "code", "") if is_explicit else type(error).__name__)
        retry_after = getattr(error, "retry_after", 0) if is_explicit else 0
        failure = {
            "code": truncate(code),
            "message": truncate(_text_of(error)),
            "permanent": isinstance(error, PermanentError),
            "retry_after_ms": round(retry_after * 1000) if isinstance(retry_after, int | float) and 0 < retry_after < 1e12 else 0,
        }
        details = error if not is_explicit or error.__cause__ else None
        try:
            if details:
                job.log("".join(traceback.format_exception(details))[-_TRACEBACK_LENGTH_MAX:], "error")
            text, details = self._loggable(error, truncate(_text_of(error)), details)
            _log.warning(
                "Attempt %d of %s in workflow %s failed with %s: %s",
                job.attempt, job.handler, job.workflow_id, code or "TASK_FAILED", text, exc_info=details,
            )
        finally:
            self.outbox.end("failure", failure)

    def _loggable(self, error: BaseException, text: str, details: BaseException | None) -> tuple[str, BaseException | None]:
        """Returns the text and the exception for the application's log. Error trackers would read the values from the exception too."""
        return (describe_without_values(error), None) if self._has_sensitive_values else (text, details)


def _text_of(error: BaseException) -> str:
    try:
        return str(error) or type(error).__name__
    except Exception:
        return type(error).__name__
