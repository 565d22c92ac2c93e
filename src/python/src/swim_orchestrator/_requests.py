# mypy 1.0 reports Unpack as experimental, under this code.
# mypy: disable-error-code="misc"
"""Builds the requests that enqueue jobs and submit workflows. An option that isn't given is left to the node."""

import difflib
import secrets
import threading
import time
from collections.abc import Mapping
from datetime import datetime
from typing import Any, Literal, TypedDict, Unpack

from ._copies import reject_other_copy, running_job
from ._documents import Document, fields_of_workflow
from ._durations import Duration, to_milliseconds
from ._handler import Call, Handler, Target
from ._headers import inherited_headers
from ._json_writer import members_of, write_json
from ._messages import EnqueueJobRequest, Message, SubmitWorkflowRequest
from ._sensitive import HEADER

_DURATIONS = ("delay", "max_delay", "backoff", "max_backoff", "timeout")
_ENUMS = {
    "if_key_exists": ("IF_KEY_EXISTS_", ("once", "skip_while_open", "skip_until_started", "replace")),
    "ack": ("ACK_LEVEL_", ("hinted", "local", "k", "all")),
}

# Call IDs keep rising after the clock is set back, but only this far ahead of it, because nodes reject calls from the future.
_AHEAD_US_MAX = 500_000

_call_id_lock = threading.Lock()
_latest_us = 0


class _CommonOptions(TypedDict, total=False):
    key: str | None
    namespace: str | None
    headers: Mapping[str, str | None] | None
    labels: Mapping[str, str] | None
    consistency: Literal["any", "majority"] | None
    ack: Literal["hinted", "local", "k", "all"] | None


class SubmitOptions(_CommonOptions, total=False):
    """The keyword arguments of `submit`.

    Attributes:
        key: The idempotency key. Submitting it again returns the same workflow.
        namespace: The namespace, instead of the client's.
        headers: The headers to pass to every handler. They override those of the running job, and the value None removes one.
        labels: The labels by which you can filter workflows.
        consistency: Overrides the document's consistency.
        ack: How many nodes must have stored the workflow before the call returns.
        documents: The documents that `run` refers to, by their relative paths.
    """

    documents: Mapping[str, str] | None


class JobOptions(_CommonOptions, total=False):
    """The keyword arguments of `enqueue`. The cluster supplies the defaults, which are the same in every language.

    Attributes:
        key: The job key. Enqueueing the same handler with this key again returns the existing job.
        if_key_exists: What happens if another job has the job key.
        delay: How long the job waits before it can start.
        at: The earliest time at which the job can start. It needs a time zone.
        max_delay: With "replace", the longest time for which replacements can postpone the job.
        after: The ID of a job that must succeed first.
        even_if_failed: Whether the job also starts if the job in `after` fails.
        even_if_cancelled: Whether the job also starts if the job in `after` is cancelled.
        priority: The job's priority.
        attempts: The maximum number of attempts.
        timeout: The time limit of each attempt.
        backoff: The delay before the first retry, which doubles after each failure.
        max_backoff: The longest retry delay.
        concurrency_key: Jobs with the same concurrency key run one at a time.
        failure_handler: The name of the handler to call if the job fails permanently.
        namespace: The namespace, instead of the client's.
        headers: The headers to pass to the handler. They override those of the running job, and the value None removes one.
        labels: The labels by which you can filter jobs.
        consistency: With "majority", the job can't run on both sides of a network partition.
        ack: How many nodes must have stored the job before the call returns.
    """

    if_key_exists: Literal["once", "skip_while_open", "skip_until_started", "replace"] | None
    delay: Duration | None
    at: datetime | None
    max_delay: Duration | None
    after: str | None
    even_if_failed: bool
    even_if_cancelled: bool
    priority: Literal["critical", "high", "normal", "low", "background"] | None
    attempts: int | None
    timeout: Duration | None
    backoff: Duration | None
    max_backoff: Duration | None
    concurrency_key: str | None
    failure_handler: str | None


class JobRequest:
    """One job for `enqueue_many`. It takes the same arguments as `enqueue`, and serializes them immediately."""

    def __init__(self, handler: Target[Any] | str, arguments: object = None, **options: Unpack[JobOptions]) -> None:
        reject_other_copy(handler, Target)
        if isinstance(handler, Call):
            if arguments is not None:
                raise TypeError(f"The arguments of {handler.handler.name} are already bound. Don't pass them to enqueue too.")
            arguments = handler.arguments
            handler = handler.handler
        members = {} if arguments is None else members_of(arguments)
        if members is None:
            raise TypeError(f"The arguments must be a dict or a dataclass, not {type(arguments).__name__}. Write {{'name': value}}.")
        self._result_hint: Any = Any
        marks: set[str] = set()
        self._message = EnqueueJobRequest()
        _apply(self._message, options, JobOptions)
        self._explicit_headers = dict(options.get("headers") or {})
        if isinstance(handler, Handler):
            handler._parameters.check_record(arguments)
            members = handler._parameters.prepare(members)
            self._result_hint = handler._parameters.result_hint
            self._message.handler = handler.name
            if handler.aliases:
                self._message.aliases.extend(handler.aliases)
            # The header masks the job even before a worker has declared the handler.
            marks.update(handler._sensitive_paths)
            if not self._message.consistency:
                self._message.consistency = "majority" if handler._task.limits.needs_majority else "any"
        elif isinstance(handler, str):
            self._message.handler = handler
        else:
            raise TypeError(f"{handler!r} is not a handler. Pass a name such as 'mail:send', or a function that has @handler.")
        self._message.arguments_json = write_json(members, "arguments", marks, lists_unset=isinstance(handler, Handler))
        _mark(self._message, marks)
        if has_key_rule(self._message) and not self._message.key:
            raise ValueError("if_key_exists needs a key. Pass the job key that the rule is about.")

    def _finalize(self, namespace: str) -> Message:
        """Returns a request with its own key and call ID, so that repeating it after a lost response can't create a second job."""
        request = EnqueueJobRequest(namespace=namespace)
        request.MergeFrom(self._message)
        if request.key:
            request.call_id, request.call_is_new = _new_call_id(), True
        else:
            request.key, request.key_is_generated = new_key(), True
        _name_origin(request)
        if inherited := inherited_headers(self._explicit_headers):
            request.headers.update(inherited)
        return request


def submit_request(document: Document, input: object, options: Mapping[str, Any], namespace: str) -> Message:
    """Returns a request that has an idempotency key, and so is safe to repeat."""
    marks: set[str] = set()
    request = SubmitWorkflowRequest(namespace=namespace, **fields_of_workflow(document, input, marks))
    request.format = "json" if isinstance(document, Mapping) else ""
    _apply(request, options, SubmitOptions)
    _mark(request, marks)
    request.key_is_custom = bool(request.idempotency_key)
    if request.key_is_custom:
        request.call_id, request.call_is_new = _new_call_id(), True
    request.idempotency_key = request.idempotency_key or new_key()
    _name_origin(request)
    request.headers.update(inherited_headers(options.get("headers")))
    return request


def _name_origin(request: Message) -> None:
    """Names the running job, so that a full node admits the request, and a cancellation by key reaches a job that re-enqueues itself."""
    if (job := running_job()) and job.namespace == (request.namespace or "default"):
        request.enqueued_by = job.workflow_id


def _mark(request: Message, paths: set[str]) -> None:
    """Adds sensitive paths to those of the caller."""
    if paths:
        request.headers[HEADER] = ",".join(filter(None, [request.headers.get(HEADER), *sorted(paths)]))


def new_key() -> str:
    """Returns a random key in the format that nodes recognize as generated."""
    return secrets.token_hex(16)


def has_key_rule(request: Message) -> bool:
    """Returns True if the job key can be reused, so that the order of requests matters."""
    return bool(request.if_key_exists > 1)


def _new_call_id() -> str:
    global _latest_us
    with _call_id_lock:
        now_us = time.time_ns() // 1000
        _latest_us = _latest_us + 1 if now_us <= _latest_us < now_us + _AHEAD_US_MAX else now_us
        return f"{_latest_us:016x}{secrets.token_hex(8)}"


def _apply(request: Message, options: Mapping[str, object], allowed: type) -> None:
    for name, value in options.items():
        if name not in allowed.__annotations__:
            similar = difflib.get_close_matches(name, list(allowed.__annotations__), 1)
            advice = f"Did you mean {similar[0]!r}?" if similar else f"Pass the handler's arguments as a dict: {{{name!r}: ...}}."
            raise TypeError(f"There is no option {name!r}. {advice}")
        if value is None:
            continue
        field, value = _field_of(name, value)
        if field == "key" and allowed is SubmitOptions:
            field = "idempotency_key"
        try:
            request.MergeFrom(type(request)(**{field: value}))
        except (TypeError, ValueError, AttributeError) as error:
            expected = "a dict of strings" if name in ("headers", "labels", "documents") else f"valid ({error})"
            raise ValueError(f"The option {name!r} is not {expected}.") from None


def _field_of(name: str, value: Any) -> tuple[str, object]:
    if name in _DURATIONS:
        return f"{name}_ms", to_milliseconds(value, name, past_is_zero=name == "delay")
    if name in _ENUMS:
        prefix, choices = _ENUMS[name]
        if value not in choices:
            raise ValueError(f"{name} is {value!r}, but must be one of {', '.join(choices)}.")
        return name, prefix + value.upper()
    if name == "at":
        if not isinstance(value, datetime) or value.utcoffset() is None:
            raise ValueError("'at' must be a datetime with a time zone. Use datetime.now(UTC), or astimezone() for local time.")
        return "at_unix_ms", max(0, round(value.timestamp() * 1000))
    if name == "headers" and isinstance(value, Mapping):
        return name, {header: text for header, text in value.items() if text is not None}
    # The API reads these values as "not set", which would silently drop the duplicate check, the dependency or the limit.
    if (name in ("key", "after") and value == "") or (name == "attempts" and value == 0):
        raise ValueError(f"{name} can't be {value!r}. Pass None to leave it unset.")
    return name, dict(value) if isinstance(value, Mapping) else value
