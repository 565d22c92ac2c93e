"""Client and worker for Swim Orchestrator, a cluster for background jobs and workflows.

    @handler("mail:send", rate="10/s")
    def send(job: Context, to: str) -> str: ...

    Swim().worker([send]).run()                              # In the worker
    Swim().enqueue(send, {"to": "ada@example.org"}).result()  # In the application
"""

from ._async_client import AsyncJob, AsyncSchedules, AsyncSwim
from ._client import Job, Schedules, Swim
from ._context import AttemptLogHandler, Context
from ._details import JobChain, JobDetails, JobState
from ._documents import ChildWorkflow
from ._durations import Duration
from ._errors import BatchError, Cancelled, PermanentError, Snooze, SwimError, TaskError, WorkflowFailedError
from ._handler import Call, Handler, handler
from ._lists import JobQuery
from ._middleware import Middleware
from ._requests import JobOptions, JobRequest, SubmitOptions
from ._schedule_operations import ScheduleInfo
from ._schedule_requests import JobScheduleOptions, WorkflowScheduleOptions
from ._worker import Worker

__version__ = "0.8.0"

__all__ = [
    "AsyncJob",
    "AsyncSchedules",
    "AsyncSwim",
    "AttemptLogHandler",
    "BatchError",
    "Call",
    "Cancelled",
    "ChildWorkflow",
    "Context",
    "Duration",
    "Handler",
    "Job",
    "JobChain",
    "JobDetails",
    "JobOptions",
    "JobQuery",
    "JobRequest",
    "JobScheduleOptions",
    "JobState",
    "Middleware",
    "PermanentError",
    "ScheduleInfo",
    "Schedules",
    "Snooze",
    "SubmitOptions",
    "Swim",
    "SwimError",
    "TaskError",
    "Worker",
    "WorkflowFailedError",
    "WorkflowScheduleOptions",
    "handler",
]
