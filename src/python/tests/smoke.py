"""Uses the installed package against the node that the environment names. tests/integration/python/run.sh runs it."""

import asyncio
import importlib.metadata
import os
import secrets
import signal
from collections.abc import Callable
from dataclasses import dataclass
from datetime import UTC
from decimal import Decimal
from pathlib import Path

import swim_orchestrator
from swim_orchestrator import AsyncSwim, Context, JobRequest, PermanentError, Swim, SwimError, WorkflowFailedError, handler

# The node outlives one run of this file.
RUN = secrets.token_hex(4)


@dataclass
class Receipt:
    order_id: int
    total: Decimal


@handler("smoke:charge", concurrency=2, concurrency_by="order_id")
def charge(job: Context, order_id: int, price: Decimal) -> Receipt:
    if price < 0:
        raise PermanentError("The price is negative.", code="BAD_PRICE")
    return Receipt(order_id, price * 3)


@handler("smoke:double")
async def double(job: Context, number: int) -> int:
    return number * 2


async def use_asyncio() -> None:
    async with AsyncSwim() as swim:
        worker = asyncio.create_task(swim.worker([double]).run_async())
        jobs = await swim.enqueue_many(JobRequest(double.bind(number)) for number in range(5))
        assert await asyncio.gather(*(job.result() for job in jobs)) == [0, 2, 4, 6, 8]
        await swim.schedules.set(f"double-{RUN}", "@never", double.bind(4))
        run = await swim.schedules.trigger(f"double-{RUN}")
        assert await run.result() == 8
        assert [job.id async for job in swim.list(labels={"schedule": f"double-{RUN}"})] == [run.id]
        assert await swim.find("unknown") is None and not await run.retry()
        worker.cancel()
        await asyncio.wait([worker])
        assert worker.cancelled()


def use_blocking_calls(swim: Swim) -> None:
    assert swim.enqueue(charge.bind(7, Decimal("0.1"))).result() == Receipt(7, Decimal("0.3"))
    assert swim.enqueue("smoke:charge", {"orderId": 8, "price": 1.5}).result() == {"order_id": 8, "total": 4.5}
    try:
        swim.enqueue(charge.bind(9, Decimal(-1))).result()
        raise AssertionError("The job has succeeded.")
    except WorkflowFailedError as error:
        assert error.code == "BAD_PRICE", error

    waiting = {"tasks": [{"id": "answer", "wait_for": {"event": "answer"}}], "output": "$OUTPUT[answer]"}
    answered, abandoned = swim.submit(waiting), swim.submit(waiting)
    answered.signal("answer", {"ok": True})
    assert answered.result() == {"ok": True}
    abandoned.cancel()
    try:
        abandoned.result()
        raise AssertionError("The workflow has succeeded.")
    except WorkflowFailedError as error:
        assert error.state == "CANCELLED", error


repaired: list[bool] = []


@handler("smoke:fragile")
def fragile(job: Context, order: int) -> int:
    if not repaired:
        raise PermanentError("Broken.", code="BROKEN")
    return order


@handler("smoke:describe")
def describe(job: Context, order_id: int, text: str) -> list[object]:
    return [order_id, text, job.headers.get("tenant"), job.is_last_attempt]


@handler("smoke:persist")
def persist(job: Context) -> int:
    if not job.is_last_attempt:
        raise RuntimeError("Not yet.")
    return job.attempt


def code_of(call: Callable[[], object]) -> str:
    try:
        call()
    except SwimError as error:
        return error.code
    raise AssertionError("The call has succeeded.")


def manage_jobs(swim: Swim) -> None:
    job = swim.enqueue(fragile.bind(7), key=RUN, labels={"run": RUN})
    assert code_of(job.result) == "BROKEN"
    found = swim.find(RUN)
    assert found and (details := found.get())
    assert (details.id, details.state, details.key, details.error_code) == (job.id, "failed", RUN, "BROKEN"), details
    assert list(swim.list(state="failed", labels={"run": RUN}, enqueued_since=details.enqueued_at)) == [details]
    repaired.append(True)
    assert swim.retry(details) and found.result() == 7 and not found.retry()
    assert swim.find("unknown") is swim.get("f" * 32) is swim.get("malformed") is None

    jobs = swim.enqueue_many(JobRequest(fragile.bind(n), key=f"{RUN}-{n}", delay="1h", labels={"page": RUN}) for n in range(3))
    assert sorted(job.id for job in swim.list(labels={"page": RUN}, page_size=2)) == sorted(job.id for job in jobs)
    assert swim.cancel_by_key(f"{RUN}-0") == [jobs[0].id] and code_of(jobs[0].result) == "CANCELLED"
    outdated, unfinished = (swim.enqueue(fragile.bind(n), key=f"{RUN}-r", if_key_exists="replace", delay="1h") for n in range(2))
    assert code_of(outdated.result) == "CANCELLED" and not outdated.retry() and not unfinished.retry()

    document = {"tasks": [{"id": "wait", "wait_for": {"event": "approval"}}], "output": "$OUTPUT[wait]"}
    approved, rejected = swim.submit(document), swim.submit(document)
    approved.approve(by="ada")
    rejected.reject(comment="Too expensive.")
    assert approved.result() == {"approved": True, "by": "ada"} and code_of(rejected.result) == "REJECTED"


def manage_schedules(swim: Swim) -> None:
    schedules, call = swim.schedules, describe.bind(2**70, "$INPUT")
    saved = schedules.set(RUN, "0 7 1 1 *", call, zone="Europe/Berlin", headers={"tenant": "a"}, attempts=1, catch_up_window="2h")
    assert saved.next_run_at and saved.next_run_at.astimezone(UTC).hour == 6, saved
    assert schedules.trigger(RUN).result() == [2**70, "$INPUT", "a", True]
    assert code_of(lambda: schedules.set(RUN, "@never", call)) == "SCHEDULE_HEADERS_DIFFER"
    schedules.pause(RUN)
    assert schedules.set(RUN, "@never", call, headers={"tenant": None}).paused
    assert schedules.trigger(RUN).result() == [2**70, "$INPUT", None, False]
    schedules.resume(RUN)
    assert [each.paused for each in schedules.list(RUN)] == [False]

    for target in (persist, "smoke:persist"):
        schedules.set(RUN, "@never", target, backoff="1ms", max_backoff="1ms")
        assert schedules.trigger(RUN).result() == 8
    assert code_of(lambda: schedules.set(RUN, "@never", "other:task")) == "PERMISSION_DENIED"

    document = {"tasks": [{"id": "a", "tool": "smoke:fragile", "arguments": {"order": "$INPUT"}}], "output": "$OUTPUT[a]"}
    schedules.set_workflow(RUN, "@never", document, 3)
    assert schedules.trigger(RUN).result() == 3
    assert schedules.delete(RUN) and not schedules.delete(RUN) and schedules.get(RUN) is None


@handler("smoke:interrupt")
def interrupt(job: Context) -> str:
    os.kill(os.getpid(), signal.SIGINT)
    return "finished"


package = Path(swim_orchestrator.__file__).parent
assert package.parent.name == "site-packages" and (package / "py.typed").exists(), package
assert importlib.metadata.version("swim-orchestrator") == swim_orchestrator.__version__ == os.environ["EXPECTED_VERSION"]

with Swim() as client:
    with client.worker([charge, describe, fragile, persist]):
        use_blocking_calls(client)
        manage_jobs(client)
        manage_schedules(client)
    last = client.enqueue(interrupt)
    client.worker([interrupt]).run()
    assert last.result() == "finished"
asyncio.run(use_asyncio())
