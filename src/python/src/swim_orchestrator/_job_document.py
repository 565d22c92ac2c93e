"""Writes the document that a node writes for EnqueueJob, because a schedule stores a document. Keep it in step with JobDocument.cs."""

import json
import re

from ._messages import Message

_TASK_ID = "swim-job"
_VALUE_ARGUMENT = "swim-value"
_BACKOFF_MS = 2_000
_MAX_BACKOFF_MS = 3_600_000


def job_document(job: Message) -> str:
    """Returns the document that runs a job. Its input must be the job's arguments, so that no value is read as a reference."""
    # Only the names matter, and Python refuses to convert a very long integer.
    names = json.loads(job.arguments_json, parse_int=str)
    is_method = job.handler.startswith("workflows:")
    task = _without_unset(id=_TASK_ID, tool=job.handler, priority=job.priority)
    task["arguments"] = {name: _reference_to(name) for name in names}
    task |= _method_settings(job) if is_method else _handler_settings(job)
    timeout = f"{job.timeout_ms}ms" if is_method and job.timeout_ms else ""
    document = _without_unset(name=job.handler, tasks=[task], output=f"$OUTPUT[{_TASK_ID}]", consistency=job.consistency, timeout=timeout)
    return json.dumps(document)


def _method_settings(job: Message) -> dict[str, object]:
    if job.attempts or job.HasField("backoff_ms") or job.HasField("max_backoff_ms"):
        raise ValueError("A workflow method is not retried as a whole. Remove the options attempts, backoff and max_backoff.")
    return {"replay": True}


def _handler_settings(job: Message) -> dict[str, object]:
    # If only one of the two backoffs is set, the default of the other is adjusted so that they don't conflict.
    longest = job.max_backoff_ms if job.HasField("max_backoff_ms") else max(_MAX_BACKOFF_MS, job.backoff_ms)
    first = job.backoff_ms if job.HasField("backoff_ms") else min(_BACKOFF_MS, longest)
    retry = _without_unset(max_attempts=job.attempts) | {"backoff_ms": first, "max_backoff_ms": longest}
    return _without_unset(retry=retry, timeout_ms=job.timeout_ms, use_handler_settings=True)


def _reference_to(name: str) -> str:
    if name == _VALUE_ARGUMENT or re.fullmatch("[A-Za-z]+", name):
        return f"$INPUT.{name}"
    quoted = "".join(each if each.isalnum() or not each.isascii() else f"\\x{ord(each):02x}" for each in name)
    return "${{ $INPUT['" + quoted + "'] }}"


def _without_unset(**fields: object) -> dict[str, object]:
    return {name: value for name, value in fields.items() if value}
