"""Runs one attempt, and converts the handler's result or exception into the final message."""

import asyncio
import contextlib
import functools
import inspect
import logging
import threading
import time
import traceback
from collections.abc import Awaitable, Callable, Iterator, Sequence
from concurrent.futures import Future
from types import MappingProxyType
from typing import Any

from ._context import Context
from ._copies import current, is_instance, register
from ._django import ThreadConnections, task_connections
from ._documents import ChildWorkflow, fields_of_workflow
from ._errors import Cancelled, PermanentError, Snooze, TaskError
from ._executor import Executor
from ._handler import Handler, Target
from ._headers import hidden_headers, visible_headers
from ._json_reader import read_json
from ._json_values import Mismatch
from ._json_writer import write_json
from ._lost_data import reject_lost_data
from ._messages import Message
from ._middleware import Middleware, around
from ._outbox import Outbox, truncate
from ._sensitive import HEADER, describe_without_values
from ._tracing import attempt_span, record_failure

SHUTDOWN = "SHUTDOWN"

_OUTPUT_BYTES_MAX = 2 << 20
_TRACEBACK_LENGTH_MAX = 8_000

# A signal to the process group can end a handler's subprocess before Python has handled that signal. An unexpected exception therefore
# waits this many seconds to see whether a shutdown has caused it.
_SIGNAL_DELAY = 0.2

# The task IDs of jobs and of the steps of workflow methods. During a deployment, another worker may be able to read their arguments.
_TASKS_THAT_RETRY_MISMATCHES = ("swim-job", "swim-step")

_log = logging.getLogger(__package__)

register(Cancelled, ChildWorkflow, PermanentError, Snooze, Target, TaskError)


class _RejectedResult(PermanentError):
    """The handler has had its effect, so a result that can't be sent must not make it run again, even during a shutdown."""


class Attempt:
    """One execution of a task. Whatever the handler raises ends only this attempt, never the worker."""

    def __init__(
        self,
        assignment: Message,
        handler: Handler[..., Any] | None,
        outbox: Outbox,
        executor: Executor,
        middleware: Sequence[Middleware] = (),
        is_stopping: Callable[[], bool] = lambda: False,
    ) -> None:
        self.outbox = outbox
        self.lease_until_unix_ms: int = assignment.lease_until_unix_ms
        self._assignment = assignment
        self._handler = handler
        self._executor = executor
        self._middleware = middleware
        self._is_stopping = is_stopping
        # Each access to a protobuf map is slow.
        headers = dict(assignment.headers) if assignment.headers else {}
        self._has_sensitive_values = bool(headers.get(HEADER) or (handler and handler._sensitive_paths))
        self._lock = threading.Lock()
        self._task: asyncio.Task[Any] | None = None
        self._is_awaiting = False
        self._has_started = False
        self._cancel_reason: str | None = None
        self._send_outcome: Callable[[], None] = functools.partial(outbox.end, "stopped", True)
        self._context = Context(
            handler=assignment.tool,
            namespace=assignment.namespace,
            workflow_id=assignment.workflow_id,
            task_id=assignment.task_id,
            attempt=assignment.attempt,
            is_last_attempt=assignment.last_attempt,
            idempotency_key=assignment.idempotency_key,
            fencing_token=assignment.fencing_token,
            headers=MappingProxyType(visible_headers(headers)),
            traceparent=assignment.traceparent,
            tracestate=assignment.tracestate,
            _hidden_headers=hidden_headers(headers),
            _outbox=outbox,
        )

    def start(self) -> None:
        try:
            if self._handler and self._handler._is_async:
                self._start_task(self._run_async)
            else:
                self._executor.in_thread(self._run)
        except RuntimeError:
            # The system has no more threads, or the application has closed its event loop. The executor reports both as a stall.
            self.hand_back()

    def hand_back(self) -> bool:
        """Returns the task to the cluster, and makes sure that it never starts here. Returns False if it has started or ended."""
        with self._lock:
            if self._has_started or self.outbox.has_ended:
                return False
            self.outbox.end_not_started()
            return True

    def cancel(self, reason: str) -> bool:
        """Asks the handler to stop. Returns False if it has finished or was already asked."""
        if self.hand_back():
            return True
        with self._lock:
            if self.outbox.has_ended or self._cancel_reason:
                return False
            self._cancel_reason = reason
        self._context._cancel(reason)
        if self._task:
            with contextlib.suppress(RuntimeError):
                self._executor.in_loop(self._cancel_task)
        return True

    def _try_begin(self) -> bool:
        with self._lock:
            self._has_started = not self.outbox.has_ended
            return self._has_started

    @contextlib.contextmanager
    def _running(self) -> Iterator[None]:
        current.set(self._context)
        try:
            with attempt_span(self._context):
                yield
        except Exception:
            _log.exception("Logging or tracing failed for %s.", self._context.handler)
        finally:
            self._context._has_finished = True
            self._send_outcome()

    def _run(self) -> None:
        if not self._try_begin():
            return
        with self._running():
            try:
                with ThreadConnections(), around(self._middleware, self._context):
                    result = self._call()
                    # A synchronous decorator or a lambda can hide an asynchronous function.
                    self._succeed(self._wait_for(result) if inspect.isawaitable(result) else result)
            except BaseException as error:
                if self._may_be_from_signal(error):
                    time.sleep(_SIGNAL_DELAY)
                self._fail(error)

    async def _run_async(self) -> None:
        if not self._try_begin():
            return
        with self._running():
            try:
                async with await task_connections():
                    with around(self._middleware, self._context):
                        self._succeed(await self._await(self._call()))
            except BaseException as error:
                if self._may_be_from_signal(error):
                    with contextlib.suppress(asyncio.CancelledError):
                        await asyncio.sleep(_SIGNAL_DELAY)
                self._fail(error)

    def _wait_for(self, awaitable: Awaitable[object]) -> object:
        """Blocks the thread, so that the middleware stays around the handler. The task gets a copy of the thread's context variables."""
        outcome: Future[object] = Future()

        async def run() -> None:
            try:
                async with await task_connections():
                    result = await self._await(awaitable)
                outcome.set_result(result)
            except BaseException as error:
                outcome.set_exception(error)

        self._start_task(run)
        return outcome.result()

    def _start_task(self, run: Callable[[], Any]) -> None:
        def create() -> None:
            self._task = asyncio.create_task(run(), name=self._context.handler)

        self._executor.in_loop(create)

    async def _await(self, awaitable: Awaitable[object]) -> object:
        self._task, self._is_awaiting = asyncio.current_task(), True
        try:
            # A cancellation that came before this point has found nothing to interrupt.
            if self._cancel_reason:
                asyncio.get_running_loop().call_soon(self._cancel_task)
            return await awaitable
        except BaseException:
            # When the application's own loop ends, asyncio.run cancels all tasks. That must not use up an attempt.
            if not self._executor.owns_loop and self._task and self._task.cancelling():
                self._cancel_reason = self._context.cancel_reason = self._cancel_reason or SHUTDOWN
            raise
        finally:
            self._is_awaiting = False

    def _cancel_task(self) -> None:
        # Only the handler is interrupted, and only once, so that its cleanup and that of the attempt can finish.
        if self._task and self._is_awaiting:
            self._is_awaiting = False
            self._context._has_seen_cancellation = True
            self._task.cancel(self._cancel_reason)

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
        # Middleware may have seen the cancellation, which says nothing about whether the handler stops early.
        self._context._has_seen_cancellation = False
        return self._handler(self._context, **arguments)

    def _succeed(self, result: Any) -> None:
        try:
            if is_instance(result, ChildWorkflow):
                workflow = fields_of_workflow(result.document, result.input)
                size = sum(len(text.encode()) for text in workflow.values())
            else:
                if self._handler is not None:
                    reject_lost_data(result, self._handler._parameters.result_hint, "The result")
                # A secret has passed that check only if the return type declares it, and so the handler has marked it.
                workflow, output = None, write_json(result, "The result", set())
                size = len(output.encode())
        except Exception as error:
            raise _RejectedResult(_text_of(error), code="INVALID_RESULT") from None
        if size > _OUTPUT_BYTES_MAX:
            message = f"The result has {size} bytes, and {_OUTPUT_BYTES_MAX} are allowed. Store it elsewhere, and return a reference."
            raise _RejectedResult(message, code="RESULT_TOO_LARGE")
        if self._context._has_seen_cancellation:
            # The work may be incomplete. Only the node knows whether the stop counts as an interruption, a timeout or a cancellation.
            checkpoint = self._assignment.checkpoint_json
            self._send_outcome = functools.partial(self.outbox.end_unfinished, "" if workflow else output, checkpoint)
        elif workflow:
            self._end_with("workflow", workflow)
        else:
            self._end_with("output_json", output)

    def _end_with(self, kind: str, value: object) -> None:
        """Chooses the final message. It is sent after the middleware, which can still fail the attempt, and after the span."""
        self._send_outcome = functools.partial(self.outbox.end, kind, value)

    def _may_be_from_signal(self, error: BaseException) -> bool:
        return not (is_instance(error, TaskError) or is_instance(error, Snooze) or self._is_interruption(error))

    def _is_interruption(self, error: BaseException) -> bool:
        # Libraries react to a cancellation with their own exceptions, and a shutdown stops subprocesses and services even earlier.
        is_stopping = self._is_stopping() or self._cancel_reason == SHUTDOWN
        if not is_instance(error, TaskError):
            return is_stopping or self._cancel_reason is not None
        return is_stopping and self._cancel_reason is not None and not isinstance(error, _RejectedResult)

    def _fail(self, error: Any) -> None:
        # A TaskGroup wraps the exception of the task that has failed.
        while isinstance(error, BaseExceptionGroup) and len(error.exceptions) == 1:
            error = error.exceptions[0]
        if is_instance(error, Snooze):
            message = f"The handler has snoozed for {error.delay:g} seconds."
            self._end_with("failure", {"code": "SNOOZED", "message": message, "retry_after_ms": round(error.delay * 1000), "snooze": True})
        elif self._is_interruption(error):
            self._end_with("stopped", True)
            if not (is_instance(error, Cancelled) or isinstance(error, asyncio.CancelledError)):
                text, details = self._loggable(error, _text_of(error), error)
                _log.info("%s was interrupted, and raised %s: %s", self._context.handler, type(error).__name__, text, exc_info=details)
        else:
            self._report(error)

    def _report(self, error: BaseException) -> None:
        job = self._context
        is_explicit = is_instance(error, TaskError)
        # A subclass of TaskError might not have called the constructor.
        code = truncate(str(getattr(error, "code", "") if is_explicit else type(error).__name__))
        message = truncate(_text_of(error))
        retry_after = getattr(error, "retry_after", 0) if is_explicit else 0
        failure = {
            "code": code,
            "message": message,
            "permanent": is_instance(error, PermanentError),
            "retry_after_ms": round(retry_after * 1000) if isinstance(retry_after, int | float) and 0 < retry_after < 1e12 else 0,
        }
        self._end_with("failure", failure)
        details = error if not is_explicit or error.__cause__ else None
        if details:
            job.log("".join(traceback.format_exception(details))[-_TRACEBACK_LENGTH_MAX:], "error")
        text, details = self._loggable(error, message, details)
        _log.warning(
            "Attempt %d of %s in workflow %s failed with %s: %s",
            job.attempt, job.handler, job.workflow_id, code or "TASK_FAILED", text, exc_info=details,
        )
        record_failure(code or "TASK_FAILED", *((None, None) if self._has_sensitive_values else (message, error)))

    def _loggable(self, error: BaseException, text: str, details: BaseException | None) -> tuple[str, BaseException | None]:
        """Returns the text and the exception for the application's log. Error trackers would read the values from the exception too."""
        return (describe_without_values(error), None) if self._has_sensitive_values else (text, details)


def _text_of(error: BaseException) -> str:
    try:
        return str(error) or type(error).__name__
    except Exception:
        return type(error).__name__
