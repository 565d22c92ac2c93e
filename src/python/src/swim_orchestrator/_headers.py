"""Decides which headers a handler sees, and which pass on to the work that it enqueues."""

from collections.abc import Mapping

from ._copies import running_job
from ._sensitive import HEADER

# Work inherits the labels of the running job. It also inherits the mark of a failure report, which prevents endless reports.
_HIDDEN_AND_INHERITED = ("swim-labels", "swim-from-report")

# The other headers describe only the running job.
_HIDDEN = (*_HIDDEN_AND_INHERITED, "swim-report-limit", HEADER)


def visible_headers(headers: Mapping[str, str]) -> dict[str, str]:
    """Returns the headers of an assignment that its handler can read."""
    return {name: value for name, value in headers.items() if name not in _HIDDEN}


def hidden_headers(headers: Mapping[str, str]) -> dict[str, str]:
    """Returns the headers of an assignment that pass on although its handler can't read them."""
    return {name: headers[name] for name in _HIDDEN_AND_INHERITED if name in headers}


def inherited_headers(explicit: Mapping[str, str | None] | None) -> dict[str, str]:
    """Returns the headers of the running job, if any, except those that a call sets or removes in `explicit`."""
    if (job := running_job()) is None:
        return {}
    headers = {name: value for name, value in job.headers.items() if name not in (explicit or ())}
    return {**headers, **job._hidden_headers}
