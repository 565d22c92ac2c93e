"""Waits for the result of a job or workflow."""

import math
import threading
import time
from collections.abc import Callable

from ._durations import backoff
from ._errors import SwimError, WorkflowFailedError
from ._failover import Caller, is_transient
from ._messages import GetWorkflowRequest, Message, state_of
from ._runs import MISSING_CODES, PAGE_SIZE, first_task_in, later_run_of

_FINAL_STATES = ("SUCCEEDED", "PARTIAL", "FAILED", "CANCELLED")
_MASKED = "The value has sensitive members, which the node has masked. Reading them needs the grant 'reveal', or the role submit."

# The seconds for which a node holds one call. This is short, so that the wait soon fails over from a node that hangs.
_WAIT = 10.0

# The seconds that a node has to answer after the caller's own timeout, so that a timeout of 0 can find a finished job.
_GRACE = 1.0

# A node allows 100 concurrent calls on a connection. Further waits poll, so that they can't hold up the client's other calls.
_HELD_CALLS_MAX = 64


class ResultWaiter:
    """Follows a workflow through node failures and through the runs that it continues as."""

    def __init__(self, caller: Caller, warn: Callable[[str], None]) -> None:
        self._caller = caller
        self._warn = warn
        self._held_calls = threading.Semaphore(_HELD_CALLS_MAX)

    async def output_of(self, workflow_id: str, namespace: str, timeout: float | None) -> str:
        """Returns the output as JSON, or an empty string if the workflow defines none."""
        deadline = math.inf if timeout is None else time.monotonic() + timeout
        run_id, first_id, deleted = workflow_id, "", set()
        while True:
            try:
                run = await self._wait(run_id, namespace, deadline)
            except SwimError as error:
                # A run in the middle of a chain can be deleted at any time. The first run is kept, and knows the newest.
                if error.code not in MISSING_CODES or not first_id or run_id in deleted:
                    raise
                deleted.add(run_id)
                run_id = first_id
                continue
            if not (run.chain.followed and run.chain.next_id):
                return await self._outcome_of(run, namespace)
            first_id = run.chain.first_id
            run_id = later_run_of(run)

    async def _wait(self, run_id: str, namespace: str, deadline: float) -> Message:
        """Returns the finished run, or raises TimeoutError at the deadline."""
        tries = 0
        while True:
            started_at = time.monotonic()
            tries += 1
            try:
                run = await self._get(run_id, namespace, max(0, deadline - started_at))
            except SwimError as error:
                if not is_transient(error):
                    raise
                if time.monotonic() >= deadline:
                    raise TimeoutError(f"The state of workflow {run_id} could not be read in time. {error}") from error
                self._warn(f"A result can't be read at the moment, so the wait continues. {error}")
                await self._caller.sleep(max(0, min(error.retry_after, deadline - time.monotonic())))
            else:
                if state_of(run) in _FINAL_STATES:
                    return run
                if time.monotonic() >= deadline:
                    raise TimeoutError(f"Workflow {run_id} has not finished yet, and keeps running. 'swim explain {run_id}' shows why.")
                run_id = run.workflow_id or run_id
            next_try = min(deadline, started_at + backoff(tries, 0.1, 2))
            await self._caller.sleep(max(0, next_try - time.monotonic()))

    async def _get(self, run_id: str, namespace: str, remaining: float) -> Message:
        is_held = self._held_calls.acquire(blocking=False)
        try:
            wait = min(_WAIT, remaining) if is_held else 0
            request = GetWorkflowRequest(
                namespace=namespace, workflow_id=run_id, wait_ms=math.ceil(wait * 1000), page_size=PAGE_SIZE, follow_chain=True
            )
            return await self._caller.call("GetWorkflow", request, wait=wait, timeout=min(self._caller.timeout, remaining - wait + _GRACE))
        finally:
            if is_held:
                self._held_calls.release()

    async def _outcome_of(self, run: Message, namespace: str) -> str:
        state = state_of(run)
        if state == "SUCCEEDED":
            if run.output_error:
                raise SwimError("NO_OUTPUT", f"Workflow {run.workflow_id} succeeded, but has no output. {run.output_error}")
            if run.masked:
                raise SwimError("VALUE_MASKED", _MASKED)
            return str(run.output_json)

        summary = f"Workflow {run.workflow_id} ({run.name}) finished as {state}"
        if (task := await first_task_in(self._caller, run, namespace, "FAILED")) is None:
            successor = f" Workflow {run.superseded_by} has replaced it." if run.superseded_by else ""
            raise WorkflowFailedError(state, f"{summary}.{successor}", workflow_id=run.workflow_id, state=state)
        subject = "Its handler" if task.id == "swim-job" else f"The task {task.id}"
        message = f"{summary}. {subject} failed in attempt {task.attempt}: {task.error.message}"
        raise WorkflowFailedError(task.error.code or state, message, workflow_id=run.workflow_id, state=state, task_id=task.id)
