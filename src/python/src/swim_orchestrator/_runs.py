"""Reads and retries single runs."""

import re
from dataclasses import replace
from operator import attrgetter

from ._details import JobChain, JobDetails, details_of, job_state_of
from ._errors import SwimError
from ._failover import Caller
from ._messages import GetWorkflowRequest, Message, RetryWorkflowRequest, state_of
from ._requests import new_key

# The number of tasks that are read with a run.
PAGE_SIZE = 100

MISSING_CODES = ("NOT_FOUND", "COLLECTED", "KEY_NOT_FOUND", "SCHEDULE_NOT_FOUND")

_CHAIN_READS_MAX = 100
_TASKS_WITH_ERRORS = {"failed": "FAILED", "retrying": "RETRY_WAIT"}


async def call_unless_missing(caller: Caller, method: str, request: Message) -> Message | None:
    """Returns None if the nodes have confirmed that what the call asks for doesn't exist. Too few responses remain an error."""
    try:
        return await caller.call(method, request)
    except SwimError as error:
        if error.code not in MISSING_CODES:
            raise
        return None


async def get_details(caller: Caller, run_id: str, namespace: str) -> JobDetails | None:
    """Returns None if the ID is malformed or unknown, or the run was deleted."""
    if not re.fullmatch("[0-9a-fA-F]{32}", run_id):
        return None
    if (run := await call_unless_missing(caller, "GetWorkflow", _request_for(run_id, namespace))) is None:
        return None
    state = _TASKS_WITH_ERRORS.get(job_state_of(run))
    task = await first_task_in(caller, run, namespace, state) if state else None
    chain = JobChain(run.chain.first_id, run.workflow_id, run.chain.run_number) if run.HasField("chain") else None
    return replace(details_of(run, run.input_summary, None if task is None else task.error), id=run_id.lower(), chain=chain)


async def retry_run(caller: Caller, run_id: str, namespace: str) -> bool:
    """Returns False if the run is unfinished, has succeeded or is outdated."""
    # A node would also retry the failed branch of a workflow that is still running.
    run = await _newest_run(caller, run_id, namespace)
    if job_state_of(run) not in ("succeeded", "failed", "cancelled"):
        return False
    request = RetryWorkflowRequest(namespace=namespace, workflow_id=run.workflow_id, bulk=True, request_id=new_key())
    try:
        await caller.call("RetryWorkflow", request)
    except SwimError as error:
        if error.code not in ("NOTHING_TO_RETRY", "OUTDATED"):
            raise
        return False
    return True


async def first_task_in(caller: Caller, run: Message, namespace: str, state: str) -> Message | None:
    """Of a run's tasks in a state, returns the one that has finished first. It reads the further pages of tasks."""
    request = GetWorkflowRequest(namespace=namespace, workflow_id=run.workflow_id, page_size=10_000)
    page, found = run, []
    while True:
        found += [task for task in page.tasks if state_of(task) == state]
        if not page.next_page_token:
            return min(found, key=attrgetter("finished_unix_ms"), default=None)
        request.page_token = page.next_page_token
        page = await caller.call("GetWorkflow", request)


def later_run_of(run: Message) -> str:
    """Returns the latest run of its chain that a run knows of. The run must have continued."""
    return str(run.chain.next_id if run.chain.newest_id in ("", run.workflow_id) else run.chain.newest_id)


async def _newest_run(caller: Caller, run_id: str, namespace: str) -> Message:
    """A node doesn't follow a chain that an earlier release has stored. Only its first run always knows the newest."""
    run = await caller.call("GetWorkflow", _request_for(run_id, namespace))
    if run.chain.next_id and run.chain.run_number > 1:
        run = await caller.call("GetWorkflow", _request_for(run.chain.first_id, namespace))
    for _ in range(_CHAIN_READS_MAX):
        if not run.chain.next_id:
            return run
        run = await caller.call("GetWorkflow", _request_for(later_run_of(run), namespace))
    raise SwimError("BUSY", f"Workflow {run_id} keeps continuing. Try again.", retryable=True)


def _request_for(run_id: str, namespace: str) -> Message:
    return GetWorkflowRequest(namespace=namespace, workflow_id=run_id, follow_chain=True, page_size=PAGE_SIZE)
