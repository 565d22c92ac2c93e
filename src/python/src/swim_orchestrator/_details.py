"""Describes the state of a job or workflow."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import Literal, TypeAlias

from ._messages import Message, state_of

JobState: TypeAlias = Literal["waiting", "scheduled", "queued", "running", "retrying", "succeeded", "failed", "cancelled"]

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_LATEST_MS = 253_402_300_799_999
_STATES: dict[str, JobState] = {
    "CANCELLING": "running",
    "ROLLING_BACK": "running",
    "SUCCEEDED": "succeeded",
    "PARTIAL": "failed",
    "FAILED": "failed",
    "CANCELLED": "cancelled",
}
_ACTIVITIES: dict[str, JobState] = {"RUNNING": "running", "QUEUED": "queued", "RETRYING": "retrying", "SCHEDULED": "scheduled"}


@dataclass(frozen=True)
class JobChain:
    """The position of a run among the runs that a workflow method has continued as."""

    first_run_id: str
    run_id: str
    run_number: int


@dataclass(frozen=True)
class JobDetails:
    """A snapshot of a job or workflow. If a workflow method has continued as a new run, everything but `id` describes the newest run.

    Attributes:
        id: The ID.
        namespace: Its namespace.
        name: The name of the handler or workflow.
        state: "waiting" for another job, a signal or the end of a pause, "scheduled" for later, "queued" for a slot or a limit, "running",
            "retrying" after its retry delay, "succeeded", "failed" or "cancelled". A job that another has replaced is cancelled.
        key: The key, if it has one.
        labels: The labels.
        argument_summary: The arguments for display, such as `user_id: 7`. Long values are shortened, and sensitive values are masked.
        enqueued_at: When it was stored.
        due_at: When a scheduled or retrying job is due, or when a queued job became due.
        finished_at: When it finished.
        error_code: The error code of a failed or retrying job.
        error_message: The error message of a failed or retrying job. In a list, a long message is shortened.
        chain: The run that this describes, if a workflow method has continued as a new run. It is None in a list.
    """

    id: str
    namespace: str
    name: str
    state: JobState
    key: str | None
    labels: Mapping[str, str] = field(hash=False)
    argument_summary: str
    enqueued_at: datetime
    due_at: datetime | None
    finished_at: datetime | None
    error_code: str | None
    error_message: str | None
    chain: JobChain | None = None


def job_state_of(run: Message) -> JobState:
    """Returns the state of a Workflow or a WorkflowSummary."""
    return _STATES.get(state_of(run)) or _ACTIVITIES.get(state_of(run, "activity")) or "waiting"


def details_of(run: Message, argument_summary: str, error: Message | None) -> JobDetails:
    """Converts a Workflow or a WorkflowSummary."""
    return JobDetails(
        id=run.workflow_id,
        namespace=run.namespace,
        name=run.name,
        state=job_state_of(run),
        key=run.key or None,
        labels=dict(run.labels),
        argument_summary=argument_summary,
        enqueued_at=time_of(run.created_unix_ms) or _EPOCH,
        due_at=time_of(run.due_unix_ms),
        finished_at=time_of(run.finished_unix_ms),
        error_code=None if error is None else error.code or None,
        error_message=None if error is None else error.message or None,
    )


def time_of(unix_ms: int) -> datetime | None:
    """Converts a time of the API, in which 0 means none."""
    return _EPOCH + timedelta(milliseconds=min(unix_ms, _LATEST_MS)) if unix_ms > 0 else None
