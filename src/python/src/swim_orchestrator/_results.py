"""Waits for the result of a job or workflow."""

import math
import threading
import time
from operator import attrgetter

from ._durations import backoff
from ._errors import SwimError, WorkflowFailedError
from ._failover import Caller
from ._messages import GetWorkflowRequest, Message, state_of

_FINAL_STATES = ("SUCCEEDED", "PARTIAL", "FAILED", "CANCELLED")
_PAGE_SIZE = 100
_MASKED = "The value has sensitive members, which the node has masked. Reading them needs the grant 'reveal', or the role submit."

# The seconds for which a node holds one call. This is short, so that the wait soon fails over from a node that hangs.
_WAIT = 10.0

# The seconds that a node has to answer after the caller's own timeout, so that a timeout of 0 can find a finished job.
_GRACE = 1.0

# A node allows 100 concurrent calls on a connection. Further waits poll, so that they can't hold up the client's other calls.
_HELD_CALLS_MAX = 64


class ResultWaiter:
    """Follows a workflow through node failures and through the runs that it continues as."""

    def __init__(self, caller: Caller) -> None:
        self._caller = caller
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
                if error.code not in ("COLLECTED", "NOT_FOUND") or not first_id or run_id in deleted:
                    raise
                deleted.add(run_id)
                run_id = first_id
                continue
            if run is None:
                raise TimeoutError(f"Workflow {workflow_id} has not finished yet, and keeps running. 'swim explain {run_id}' shows why.")
            if not (run.chain.followed and run.chain.next_id):
                return await self._outcome_of(run, namespace)
            first_id = run.chain.first_id
            run_id = run.chain.next_id if run.chain.newest_id in ("", run.workflow_id) else run.chain.newest_id

    async def _wait(self, run_id: str, namespace: str, deadline: float) -> Message | None:
        """Returns the finished run, or None at the deadline."""
        tries = 0
        failing_since = math.inf
        while True:
            started_at = time.monotonic()
            tries += 1
            try:
                run = await self._get(run_id, namespace, max(0, deadline - started_at))
            except SwimError as error:
                failing_since = min(failing_since, time.monotonic())
                if error.code == "TIMEOUT" and time.monotonic() >= deadline:
                    return None
                if not error.retryable or time.monotonic() >= min(deadline, failing_since + self._caller.timeout):
                    raise
            else:
                if state_of(run) in _FINAL_STATES:
                    return run
                if time.monotonic() >= deadline:
                    return None
                failing_since = math.inf
                run_id = run.workflow_id or run_id
            next_try = min(deadline, started_at + backoff(tries, 0.1, 2))
            await self._caller.sleep(max(0, next_try - time.monotonic()))

    async def _get(self, run_id: str, namespace: str, remaining: float) -> Message:
        is_held = self._held_calls.acquire(blocking=False)
        try:
            wait = min(_WAIT, remaining) if is_held else 0
            request = GetWorkflowRequest(
                namespace=namespace, workflow_id=run_id, wait_ms=math.ceil(wait * 1000), page_size=_PAGE_SIZE, follow_chain=True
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
        if (task := await self._first_failure_of(run, namespace)) is None:
            successor = f" Workflow {run.superseded_by} has replaced it." if run.superseded_by else ""
            raise WorkflowFailedError(state, f"{summary}.{successor}", workflow_id=run.workflow_id, state=state)
        message = f"{summary}. The task {task.id} failed in attempt {task.attempt}: {task.error.message}"
        raise WorkflowFailedError(task.error.code or state, message, workflow_id=run.workflow_id, state=state, task_id=task.id)

    async def _first_failure_of(self, run: Message, namespace: str) -> Message | None:
        request = GetWorkflowRequest(namespace=namespace, workflow_id=run.workflow_id, page_size=10_000)
        page, failed = run, []
        while True:
            failed += [task for task in page.tasks if state_of(task) == "FAILED"]
            if not page.next_page_token:
                return min(failed, key=attrgetter("finished_unix_ms"), default=None)
            request.page_token = page.next_page_token
            page = await self._caller.call("GetWorkflow", request)
