"""jobs.py HOST:PORT: runs the work burst/CALLERS/JOBS of node/jobs.mjs, from asyncio tasks. The worker has a process of its own."""

import asyncio
import json
import multiprocessing
import sys
import time

from swim_orchestrator import AsyncSwim, Context, Swim, handler

SERVERS = sys.argv[1:2]
JOBS_MAX = 1_000_000
STALL_SECONDS = 300

# One flag for each job, so that a job that runs twice can't hide a job that never runs. The worker inherits this memory.
HAS_RUN = multiprocessing.RawArray("c", JOBS_MAX)


@handler("burst:count")
def count(job: Context, number: int) -> None:
    HAS_RUN[number] = b"\1"


def run_worker() -> None:
    Swim(servers=SERVERS).worker([count]).run()


async def burst(swim: AsyncSwim, callers: int, numbers: range) -> None:
    unsent = iter(numbers)

    async def call() -> None:
        for number in unsent:
            await swim.enqueue(count, {"number": number})

    await asyncio.gather(*(call() for _ in range(callers)))
    while b"\0" in HAS_RUN[numbers.start : numbers.stop]:
        await asyncio.sleep(0.005)


async def serve() -> None:
    first = 0
    async with AsyncSwim(servers=SERVERS) as swim:
        print(f"ready {SERVERS[0]}", flush=True)
        while line := await asyncio.to_thread(sys.stdin.readline):
            callers, jobs = map(int, line.split()[0].split("/")[1:])
            begun = time.monotonic()
            await asyncio.wait_for(burst(swim, callers, range(first, first + jobs)), STALL_SECONDS)
            first += jobs
            print(json.dumps({"count": 1, "seconds": time.monotonic() - begun}), flush=True)


# The worker starts before this process uses gRPC, which doesn't survive a fork.
worker = multiprocessing.get_context("fork").Process(target=run_worker)
worker.start()
try:
    asyncio.run(serve())
finally:
    worker.kill()
