"""Uses the installed package against the node that the environment names. tests/integration/python/run.sh runs it."""

import asyncio
import importlib.metadata
import os
import signal
from dataclasses import dataclass
from decimal import Decimal
from pathlib import Path

import swim_orchestrator
from swim_orchestrator import AsyncSwim, Context, JobRequest, PermanentError, Swim, WorkflowFailedError, handler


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


@handler("smoke:interrupt")
def interrupt(job: Context) -> str:
    os.kill(os.getpid(), signal.SIGINT)
    return "finished"


package = Path(swim_orchestrator.__file__).parent
assert package.parent.name == "site-packages" and (package / "py.typed").exists(), package
assert importlib.metadata.version("swim-orchestrator") == swim_orchestrator.__version__ == os.environ["EXPECTED_VERSION"]

with Swim() as client:
    with client.worker([charge]):
        use_blocking_calls(client)
    last = client.enqueue(interrupt)
    client.worker([interrupt]).run()
    assert last.result() == "finished"
asyncio.run(use_asyncio())
