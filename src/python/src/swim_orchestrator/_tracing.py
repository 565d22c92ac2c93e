"""Passes the W3C trace context on, and creates spans for submissions and attempts if OpenTelemetry is installed. They match .NET's."""

import contextlib
import importlib
import logging
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager
from typing import Any

from ._context import Context
from ._copies import running_job
from ._errors import SwimError

try:
    _trace: Any = importlib.import_module("opentelemetry.trace")
    _propagator = importlib.import_module("opentelemetry.trace.propagation.tracecontext").TraceContextTextMapPropagator()
    # Until the application sets a provider, this is a proxy.
    _tracer = _trace.get_tracer("Swim")
except ImportError:
    _trace = None

_log = logging.getLogger(__package__)


def trace_metadata() -> list[tuple[str, str]]:
    """Returns the gRPC metadata that continues the trace of the active span, or else that of the running attempt."""
    headers: dict[str, str] = {}
    if _trace:
        _propagator.inject(headers)
    if not headers and (job := running_job()):
        headers = _headers_of(job)
    # gRPC would reject the whole call for any other character.
    return [(name, value) for name, value in headers.items() if value and value.isascii() and value.isprintable()]


def submission_span(handlers: Sequence[str]) -> AbstractContextManager[Callable[[str], None]]:
    """Makes the span of a call that starts work the active span. Yields a function that records the ID of the work.

    Args:
        handlers: The handler of each job. A document has none.
    """
    span = _start_submission_span(handlers) if _trace else None
    # Without a provider, the span may be invalid, and would hide a trace context that the application passes on.
    if span is None or not span.get_span_context().is_valid:
        return contextlib.nullcontext(lambda _: None)
    return _use_submission_span(span)


@contextlib.contextmanager
def _use_submission_span(span: Any) -> Iterator[Callable[[str], None]]:
    def record_id(work_id: str) -> None:
        span.set_attributes({"swim.workflow.id": work_id, "messaging.message.id": work_id})

    with _trace.use_span(span, end_on_exit=True, record_exception=False, set_status_on_exception=False):
        try:
            yield record_id
        except SwimError as error:
            record_failure(error.code, error.message, error)
            raise


def attempt_span(job: Context) -> AbstractContextManager[object]:
    """Makes a child of the submitter's span the active span."""
    if not _trace:
        return contextlib.nullcontext()
    stack = contextlib.ExitStack()
    try:
        stack.enter_context(_start_span(job))
    except Exception:
        _log.exception("The span of %s could not be started.", job.handler)
    return stack


def record_failure(code: str, message: str | None, error: BaseException | None) -> None:
    """Marks the active span as failed. Pass None for a message or exception that can contain sensitive values."""
    if _trace and (span := _trace.get_current_span()).is_recording():
        span.set_status(_trace.Status(_trace.StatusCode.ERROR, message))
        span.set_attribute("error.type", code)
        if error is not None:
            span.record_exception(error)


def _start_submission_span(handlers: Sequence[str]) -> Any:
    name = "submit"
    attributes: dict[str, object] = {"messaging.system": "swim", "messaging.operation.name": name, "messaging.operation.type": "send"}
    if len(set(handlers)) == 1:
        name = f"submit {handlers[0]}"
        attributes["messaging.destination.name"] = handlers[0].partition(":")[0]
    if len(handlers) > 1:
        attributes["messaging.batch.message_count"] = len(handlers)
    return _tracer.start_span(name, kind=_trace.SpanKind.PRODUCER, attributes=attributes)


def _start_span(job: Context) -> Any:
    attributes = {
        "messaging.system": "swim",
        "messaging.operation.name": "process",
        "messaging.operation.type": "process",
        "messaging.destination.name": job.handler.partition(":")[0],
        "messaging.message.id": job.workflow_id,
        "swim.workflow.id": job.workflow_id,
        "swim.task.id": job.task_id,
        "swim.attempt": job.attempt,
    }
    parent = _propagator.extract(_headers_of(job))
    return _tracer.start_as_current_span(
        job.handler, parent, _trace.SpanKind.CONSUMER, attributes, record_exception=False, set_status_on_exception=False
    )


def _headers_of(job: Context) -> dict[str, str]:
    return {"traceparent": job.traceparent, "tracestate": job.tracestate}
