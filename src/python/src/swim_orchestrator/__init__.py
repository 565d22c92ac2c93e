"""Client and worker for Swim Orchestrator, a cluster for background jobs and workflows.

    @handler("mail:send", rate="10/s")
    def send(job: Context, to: str) -> str: ...

    Swim().worker([send]).run()                              # In the worker
    Swim().enqueue(send, {"to": "ada@example.org"}).result()  # In the application
"""

from ._async_client import AsyncJob, AsyncSwim
from ._client import Job, Swim
from ._context import AttemptLogHandler, Context
from ._documents import ChildWorkflow
from ._durations import Duration
from ._errors import BatchError, Cancelled, PermanentError, Snooze, SwimError, TaskError, WorkflowFailedError
from ._handler import Call, Handler, handler
from ._requests import JobOptions, JobRequest, SubmitOptions
from ._worker import Worker

__version__ = "0.8.0"

__all__ = [
    "AsyncJob",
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
    "JobOptions",
    "JobRequest",
    "PermanentError",
    "Snooze",
    "SubmitOptions",
    "Swim",
    "SwimError",
    "TaskError",
    "Worker",
    "WorkflowFailedError",
    "handler",
]
