"""Builds the requests that save schedules. A run gets the arguments, headers and settings that `enqueue` or `submit` would give it."""

from collections.abc import Mapping
from typing import Any, Literal, TypedDict

from ._checks import check_choice, check_text, given_options
from ._documents import Document
from ._durations import Duration, to_milliseconds
from ._handler import Target
from ._messages import CreateScheduleRequest, Message
from ._requests import JobRequest, submit_request

# The schedule has these fields itself, or they apply only to a single job.
_NOT_IN_JOB = ("namespace", "labels", "headers", "key", "key_is_generated", "aliases", "enqueued_by")

# These belong to the caller's own run and trace, which a schedule outlives.
_CALLER_HEADERS = ("swim-labels", "swim-from-report", "traceparent", "tracestate")

_CHOICES = {"overlap": ("skip", "queue", "cancel_running", "allow"), "catch_up": ("latest", "all", "none")}
_OWN_OPTIONS = ("zone", "jitter", "overlap", "catch_up", "catch_up_window", "failure_handler")


class _ScheduleOptions(TypedDict, total=False):
    zone: str | None
    jitter: Duration | None
    overlap: Literal["skip", "queue", "cancel_running", "allow"] | None
    catch_up: Literal["latest", "all", "none"] | None
    catch_up_window: Duration | None
    failure_handler: str | None
    headers: Mapping[str, str | None] | None
    labels: Mapping[str, str] | None
    namespace: str | None


class JobScheduleOptions(_ScheduleOptions, total=False):
    """The keyword arguments of `schedules.set`. Those that aren't described here are as in JobOptions.

    Attributes:
        zone: The time zone of the cron expression, such as "Europe/Berlin". The default is UTC.
        jitter: The longest random delay of each occurrence, up to an hour.
        overlap: What happens if the previous run hasn't finished. The default is "skip".
        catch_up: Which missed occurrences run. The default is "latest".
        catch_up_window: The maximum age at which a missed occurrence still runs.
        headers: The headers of each run. To remove a header that the stored schedule has, pass None as its value.
    """

    priority: Literal["critical", "high", "normal", "low", "background"] | None
    attempts: int | None
    timeout: Duration | None
    backoff: Duration | None
    max_backoff: Duration | None


class WorkflowScheduleOptions(_ScheduleOptions, total=False):
    """The keyword arguments of `schedules.set_workflow`. They are described in JobScheduleOptions and SubmitOptions."""

    documents: Mapping[str, str] | None


def job_schedule(handler: Target[Any] | str, arguments: object, options: Mapping[str, object], namespace: str) -> Message:
    """Returns a request without its name and cron expression."""
    given = given_options(options, JobScheduleOptions)
    job = JobRequest(handler, arguments, **_run_options(given))._finalize(namespace)
    request = _schedule_of(job, given, job=job)
    for name in _NOT_IN_JOB:
        request.job.ClearField(name)
    return request


def workflow_schedule(document: Document, input: object, options: Mapping[str, object], namespace: str) -> Message:
    """Returns a request without its name and cron expression."""
    given = given_options(options, WorkflowScheduleOptions)
    run = submit_request(document, input, _run_options(given), namespace)
    return _schedule_of(run, given, document=run.document, format=run.format, input_json=run.input_json, documents=dict(run.documents))


def _run_options(given: dict[str, Any]) -> dict[str, Any]:
    options = {name: value for name, value in given.items() if name not in _OWN_OPTIONS}
    if isinstance(headers := given.get("headers"), Mapping):
        options["headers"] = {name: value for name, value in headers.items() if value is not None}
    return options


def _schedule_of(run: Message, given: dict[str, Any], **fields: object) -> Message:
    for name, value in given.items():
        if name in _CHOICES:
            fields[name] = check_choice(value, name, _CHOICES[name])
        elif name in ("jitter", "catch_up_window"):
            fields[name] = f"{to_milliseconds(value, name)}ms"
        elif name in _OWN_OPTIONS:
            fields["time_zone" if name == "zone" else name] = check_text(value, name)
    removed = [*_CALLER_HEADERS, *(name for name, value in given.get("headers", {}).items() if value is None)]
    headers = {name: value for name, value in run.headers.items() if name not in removed}
    return CreateScheduleRequest(namespace=run.namespace, labels=dict(run.labels), headers=headers, **fields)
