"""The Python program of the conformance suite. ../README.md is its contract."""

import asyncio
import json
import logging
import os
import sys
import threading
import time
from pathlib import Path
from typing import Any

from swim_orchestrator import ChildWorkflow, Context, JobRequest, PermanentError, Snooze, Swim, SwimError, TaskError, handler

POLL_SECONDS = 0.02
printing = threading.Lock()


def emit(line: dict[str, Any]) -> None:
    with printing:
        print(json.dumps(line), flush=True)


@handler("test:echo")
def echo(job: Context, value: Any) -> Any:
    return value


@handler("test:whole")
async def whole(job: Context, value: Any) -> Any:
    return value


@handler("test:nothing")
def nothing(job: Context) -> None:
    pass


@handler("test:context")
def context(job: Context) -> dict[str, Any]:
    return {
        "namespace": job.namespace,
        "workflowId": job.workflow_id,
        "taskId": job.task_id,
        "attempt": job.attempt,
        "lastAttempt": job.is_last_attempt,
        "idempotencyKey": job.idempotency_key,
        "fencingToken": str(job.fencing_token),
        "headers": job.headers,
        "checkpoint": job.last_checkpoint,
    }


@handler("test:fail")
def fail(job: Context, code: str, message: str, permanent: bool, retry_after_ms: int) -> None:
    raise (PermanentError if permanent else TaskError)(message, code=code, retry_after=retry_after_ms / 1000)


@handler("test:throw")
async def throw(job: Context, message: str) -> None:
    raise RuntimeError(message)


@handler("test:snooze")
def snooze(job: Context, ms: int) -> None:
    raise Snooze(ms / 1000)


@handler("test:child")
def child(job: Context, document: str, input: Any) -> ChildWorkflow:
    return ChildWorkflow(document, input)


@handler("test:text")
def text(job: Context, text: str, count: int) -> str:
    return text * count


@handler("test:cycle")
def cycle(job: Context) -> dict[str, Any]:
    result: dict[str, Any] = {}
    result["self"] = result
    return result


@handler("test:checkpoint")
def checkpoint(job: Context, count: int) -> str:
    job.checkpoint("x" * count)
    return "saved"


# This handler is asynchronous and the next one is synchronous, so that the suite covers the cancellation of both kinds.
@handler("test:wait")
async def wait(job: Context, gate: Path) -> str:
    emit({"event": "started", "id": job.workflow_id})
    try:
        while not gate.exists():
            await asyncio.sleep(POLL_SECONDS)
    except asyncio.CancelledError:
        emit({"event": "stopping", "id": job.workflow_id})
        raise
    return "opened"


@handler("test:report")
def report(job: Context, gate: Path) -> str:
    job.log("halfway")
    job.progress(0.5, "half")
    job.checkpoint({"page": 1})
    job.checkpoint({"page": 2})
    job.extend_deadline(600)
    emit({"event": "started", "id": job.workflow_id})
    try:
        while not gate.exists():
            job.sleep(POLL_SECONDS)
    finally:
        if job.cancelled:
            emit({"event": "stopping", "id": job.workflow_id})
    return "opened"


@handler("test:block")
async def block(job: Context, gate: Path) -> str:
    emit({"event": "started", "id": job.workflow_id})
    while not gate.exists():
        time.sleep(POLL_SECONDS)
    return "opened"


@handler(
    "test:limited",
    attempts=3,
    timeout=45,
    heartbeat_timeout=20,
    concurrency=4,
    rate="10/min",
    rate_by="tenant",
    fairness_by="tenant",
    circuit_breaker="mail",
    break_after=7,
    break_for=60,
    sensitive=["tenant"],
    input_schema={"type": "object", "properties": {"tenant": {"type": "string"}}, "required": ["tenant"]},
)
def limited(job: Context, tenant: str) -> None:
    pass


DOCUMENT = {"tasks": [{"id": "use", "tool": "python:use", "arguments": {"token": "$INPUT.token"}}]}


@handler("python:use", sensitive=["token", "secret"], attempts=2, concurrency=1, concurrency_by="token", rate="100/s", rate_by="token")
def use(job: Context, token: str) -> dict[str, str]:
    job.log(f"Using {token}")
    job.progress(0.5, f"Using {token!r}")
    job.checkpoint({"last": token})
    if job.attempt == 1:
        raise RuntimeError(f"Rejected {token}") from KeyError(token)
    return {"secret": f"{token[:16]}-result", "note": f"Used {token}"}


@handler("python:fail", sensitive=["token"], attempts=1)
def reject(job: Context, token: str) -> None:
    raise KeyError(token)


@handler("python:start", sensitive=["token"], attempts=1)
def start(job: Context, token: str, customer: str, account: str) -> ChildWorkflow:
    headers = {"customer": customer}
    first = client.enqueue(use.bind(token), key=f"python-{customer}", concurrency_key=customer, headers=headers, backoff=0.01)
    client.enqueue(reject.bind(token), after=first.id, failure_handler="csharp:alert")
    client.signal(account, "deposit", {"secret": f"{token[:16]}-python", "note": customer})
    return ChildWorkflow(DOCUMENT, {"token": token})


def execute(swim: Swim, command: dict[str, Any]) -> dict[str, Any]:
    match command["op"]:
        case "enqueue":
            job = swim.enqueue(
                command["handler"],
                command["arguments"],
                key=command.get("key"),
                if_key_exists=command.get("ifKeyExists"),
                delay=command["delayMs"] / 1000 if "delayMs" in command else None,
                headers=command.get("headers"),
            )
            return {"id": job.id, "existing": job.existing}
        case "enqueueMany":
            key = command.get("key")
            jobs = swim.enqueue_many(
                JobRequest(command["handler"], arguments, key=key, if_key_exists="replace" if key else None)
                for arguments in command["arguments"]
            )
            return {"jobs": [{"id": job.id, "existing": job.existing} for job in jobs]}
        case "submit":
            job = swim.submit(command["document"], command["input"], key=command.get("key"))
            return {"id": job.id, "existing": job.existing}
        case "result":
            return {"output": swim.result(command["id"])}
        case "signal":
            swim.signal(command["id"], command["name"], command["payload"])
        case "cancel":
            swim.cancel(command["id"])
        case unknown:
            raise ValueError(f"There is no operation {unknown}.")
    return {}


logging.basicConfig(level=logging.INFO)
with Swim() as client:
    if os.environ["CONFORMANCE_MODE"] == "worker":
        handlers = [echo, whole, nothing, context, fail, throw, snooze, child, text, cycle, checkpoint, wait, report, block, limited]
        drain_timeout = int(os.environ["CONFORMANCE_DRAIN_MS"]) / 1000
        client.worker(handlers, slots=32, total_slots=24, capabilities=["conformance"], drain_timeout=drain_timeout).run()
    elif os.environ["CONFORMANCE_MODE"] == "marker":
        client.worker([start, use, reject]).run()
    else:
        for line in sys.stdin:
            try:
                emit(execute(client, json.loads(line)))
            except SwimError as error:
                emit({"error": error.code, "message": error.message})
