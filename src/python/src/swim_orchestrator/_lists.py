"""Lists jobs, page by page."""

from collections.abc import Mapping
from datetime import datetime
from typing import Any, TypedDict

from ._checks import check_choice, check_text, given_options
from ._details import JobDetails, JobState, details_of, job_state_of
from ._errors import SwimError
from ._failover import Caller
from ._messages import ListWorkflowsRequest, Message

_INCOMPLETE = "The list would be incomplete, because some nodes didn't respond. Start the missing nodes, and try again."

# The states and activities that each state of a job stands for.
_FILTERS: dict[str, tuple[list[str], list[str]]] = {
    "waiting": (["RUNNING"], ["WAITING"]),
    "scheduled": (["RUNNING"], ["SCHEDULED"]),
    "queued": (["RUNNING"], ["QUEUED"]),
    "running": ([], ["RUNNING"]),
    "retrying": (["RUNNING"], ["RETRYING"]),
    "succeeded": (["SUCCEEDED"], []),
    "failed": (["FAILED", "PARTIAL"], []),
    "cancelled": (["CANCELLED"], []),
}
_BOUNDS = {
    "enqueued_since": "since_unix_ms",
    "enqueued_before": "until_unix_ms",
    "finished_since": "finished_since_unix_ms",
    "finished_before": "finished_until_unix_ms",
    "due_since": "due_since_unix_ms",
    "due_before": "due_until_unix_ms",
}


class JobQuery(TypedDict, total=False):
    """The keyword arguments of `list`. A job must match every filter that you set. Times need a time zone.

    Attributes:
        state: The state.
        name_prefix: The beginning of the name of the handler or workflow, such as "mail:".
        key: The key. All stored jobs with that key match.
        search: A text that occurs in an argument value, a header, the key, a label or the name, in any letter case.
        error: An error code, or a part of an error message, in any letter case.
        labels: The labels that a job must have.
        page_size: How many jobs each call reads, from 1 to 1,000. The default is 100. It doesn't limit the list.
        namespace: The namespace, instead of the client's.
    """

    state: JobState | None
    name_prefix: str | None
    key: str | None
    search: str | None
    error: str | None
    labels: Mapping[str, str] | None
    enqueued_since: datetime | None
    enqueued_before: datetime | None
    finished_since: datetime | None
    finished_before: datetime | None
    due_since: datetime | None
    due_before: datetime | None
    page_size: int | None
    namespace: str | None


class Pages:
    """Reads the pages of a list. An incomplete page counts as a failure of the node, so it is requested again, and never returned."""

    def __init__(self, caller: Caller, method: str, request: Message) -> None:
        self.has_more = True
        self._caller = caller
        self._method = method
        self._request = request

    async def read(self) -> Message:
        page = await self._caller.call(self._method, self._request, check=_reject_incomplete)
        self._request.page_token = page.next_page_token
        self.has_more = bool(page.next_page_token)
        return page


def job_pages(caller: Caller, query: Mapping[str, object], namespace: str) -> Pages:
    """Checks a query, and returns the pages of its jobs."""
    fields: dict[str, Any] = {"namespace": namespace, "details": True}
    for name, value in given_options(query, JobQuery).items():
        if name == "state":
            states, activities = _FILTERS[check_choice(value, name, _FILTERS)]
            fields["states"] = [f"WORKFLOW_STATE_{state}" for state in states]
            fields["activities"] = [f"WORKFLOW_ACTIVITY_{activity}" for activity in activities]
        elif name in _BOUNDS:
            if not isinstance(value, datetime) or value.utcoffset() is None:
                raise ValueError(f"{name} must be a datetime with a time zone. Use datetime.now(UTC), or astimezone() for local time.")
            # In a request, 0 means that there is no bound.
            fields[_BOUNDS[name]] = max(1, round(value.timestamp() * 1000))
        elif name == "labels":
            if not isinstance(value, Mapping) or not all(isinstance(item, str) for item in value.values()):
                raise ValueError("labels must be a dict of strings.")
            fields[name] = [f"{label}={item}" for label, item in value.items()]
        else:
            fields[name] = value if name in ("page_size", "namespace") else check_text(value, name)
    return Pages(caller, "ListWorkflows", ListWorkflowsRequest(**fields))


def jobs_in(page: Message) -> list[JobDetails]:
    return [
        details_of(row, row.details.input_summary, row.details.failure if job_state_of(row) == "failed" else row.details.retry)
        for row in page.workflows
    ]


def _reject_incomplete(page: Message) -> None:
    if page.incomplete:
        error = SwimError("NO_REPLICA_REACHABLE", _INCOMPLETE, retryable=True)
        error._is_server_specific = True
        raise error
