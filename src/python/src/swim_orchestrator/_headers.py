"""Decides which headers a handler sees, and which pass on to the work that it enqueues."""

import json
from collections.abc import Mapping

from ._copies import running_job
from ._messages import Message
from ._sensitive import HEADER

_FROM_REPORT = "swim-from-report"
_REPORT_ARGUMENTS = {"attempts", "code", "id", "key", "message", "name"}

# Work inherits the labels of the running job. It also inherits the mark of a failure report, which prevents endless reports.
_HIDDEN_AND_INHERITED = ("swim-labels", _FROM_REPORT)

# The other headers describe only the running job.
_HIDDEN = (*_HIDDEN_AND_INHERITED, "swim-report-limit", HEADER)


def visible_headers(headers: Mapping[str, str]) -> dict[str, str]:
    """Returns the headers of an assignment that its handler can read."""
    return {name: value for name, value in headers.items() if name not in _HIDDEN}


def hidden_headers(assignment: Message) -> dict[str, str]:
    """Returns the headers of an assignment that pass on although its handler can't read them."""
    headers = {name: assignment.headers[name] for name in _HIDDEN_AND_INHERITED if name in assignment.headers}
    return headers | {_FROM_REPORT: "1"} if _is_report(assignment) else headers


def _is_report(assignment: Message) -> bool:
    """Returns True for the job with which a node calls a failure handler. Only its arguments distinguish it from other jobs."""
    text = assignment.arguments_json
    if assignment.task_id != "swim-job" or not all(f'"{name}"' in text for name in _REPORT_ARGUMENTS):
        return False
    try:
        return set(json.loads(text)) == _REPORT_ARGUMENTS
    except (ValueError, RecursionError):
        return False


def inherited_headers(explicit: Mapping[str, str | None] | None) -> dict[str, str]:
    """Returns the headers of the running job, if any, except those that a call sets or removes in `explicit`."""
    if (job := running_job()) is None:
        return {}
    headers = {name: value for name, value in job.headers.items() if name not in (explicit or ())}
    return {**headers, **job._hidden_headers}
