"""Concurrent calls of `enqueue`, against a scripted node on the loopback interface."""

import asyncio
import importlib.util
import json
import os
import subprocess
import sys
import threading
import time
import unittest
from collections.abc import Awaitable, Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any
from unittest import mock

import grpc

from swim_orchestrator import AsyncSwim, Context, Swim, SwimError, _copies, _failover, _messages, _shared_calls, _tracing

_GEVENT = """
import sys
from swim_orchestrator import Swim

swim = Swim(sys.argv[1], token="")
from gevent import monkey, spawn
monkey.patch_all()
calls = [spawn(swim.enqueue, "a:b", {"n": n}) for n in range(20)]
print(*(call.get().id for call in calls))
"""


class SharedCallTests(unittest.TestCase):
    """A job's ID is its argument n. The node holds every call that has a job for a:slow until `gate` is set."""

    def setUp(self) -> None:
        self.calls: list[tuple[str, list[Any], str | None]] = []
        self.gate, self.is_held = threading.Event(), threading.Event()
        self.has_batches = True
        self.enterContext(mock.patch.multiple(_shared_calls, _WAIT=60, _WAIT_MAX=60, _PAUSE=600))
        self.enterContext(mock.patch.object(_failover, "_SERVER_TIMEOUT", 60))
        methods = {
            "EnqueueJob": grpc.unary_unary_rpc_method_handler(self.enqueue_job, _messages.EnqueueJobRequest.FromString),
            "EnqueueJobs": grpc.unary_unary_rpc_method_handler(self.enqueue_jobs, _messages.EnqueueJobsRequest.FromString),
        }
        server = grpc.server(ThreadPoolExecutor(16), [grpc.method_handlers_generic_handler("swim.v1.Workflows", methods)])
        self.address = f"127.0.0.1:{server.add_insecure_port('127.0.0.1:0')}"
        server.start()
        self.addCleanup(server.stop, None)
        self.addCleanup(self.gate.set)
        self.swim = AsyncSwim(self.address, token="", namespace="", timeout=120)
        self.addCleanup(self.swim.close)

    def answer(self, job: Any, is_shared: bool) -> dict[str, Any]:
        if job.handler == "a:slow":
            self.is_held.set()
            self.gate.wait(60)
        if job.handler == "a:bad":
            return {"error": {"code": "INVALID_ARGUMENT", "message": "No."}}
        if job.handler == "a:busy" and is_shared:
            return {"error": {"code": "RATE_LIMITED", "retryable": True}}
        number = str(json.loads(job.arguments_json).get("n"))
        return {"submitted": {"workflow_id": number, "warnings": ["Look out."] if job.handler == "a:odd" else []}}

    def enqueue_job(self, job: Any, context: Any) -> bytes:
        self.calls.append(("EnqueueJob", [job], dict(context.invocation_metadata()).get("traceparent")))
        if error := (answer := self.answer(job, False)).get("error"):
            context.set_trailing_metadata([("swim-error-bin", _messages._Error(**error).SerializeToString())])
            context.abort(grpc.StatusCode.INVALID_ARGUMENT, "No.")
        return _messages.response_class("EnqueueJob")(**answer["submitted"]).SerializeToString()

    def enqueue_jobs(self, request: Any, context: Any) -> bytes:
        self.calls.append(("EnqueueJobs", list(request.jobs), dict(context.invocation_metadata()).get("traceparent")))
        if not self.has_batches:
            context.abort(grpc.StatusCode.RESOURCE_EXHAUSTED, "No.")
        return _messages.response_class("EnqueueJobs")(answers=[self.answer(job, True) for job in request.jobs]).SerializeToString()

    def batches(self) -> list[list[Any]]:
        return [jobs for method, jobs, _ in self.calls if method == "EnqueueJobs"]

    def together(self, *calls: Awaitable[Any]) -> list[Any]:
        """Makes the calls concurrently, after a first one that leaves alone."""

        async def run() -> list[Any]:
            return await asyncio.gather(self.swim.enqueue("a:first"), *calls, return_exceptions=True)

        return asyncio.run(run())[1:]

    def with_threads(self, first: Callable[[], None]) -> tuple[Any, list[str]]:
        """Makes four threads share a call. The one that makes the call runs `first` beforehand. Returns its outcome and the others' IDs."""
        swim = self.enterContext(Swim(self.address, token="", timeout=120))
        is_leading = threading.Event()

        async def until_all_have_joined(_: float) -> None:
            is_leading.set()
            [group] = swim._shared_calls._open_groups.values()
            deadline = time.monotonic() + 60
            while len(group.requests) < 4 and time.monotonic() < deadline:
                time.sleep(0)
            first()

        with ThreadPoolExecutor(5) as pool, mock.patch.object(swim._caller, "sleep", until_all_have_joined):
            pool.submit(swim.enqueue, "a:slow")
            self.is_held.wait(60)
            leader = pool.submit(swim.enqueue, "a:b", {"n": 0})
            is_leading.wait(60)
            ids = list(pool.map(lambda n: swim.enqueue("a:b", {"n": n}).id, range(1, 4)))
            self.gate.set()
        return leader.exception() or leader.result().id, ids

    def test_a_lone_call_waits_for_nothing(self) -> None:
        with mock.patch.object(self.swim._caller, "sleep", side_effect=AssertionError):
            self.assertEqual(["0", "1"], [asyncio.run(self.swim.enqueue("a:b", {"n": n})).id for n in range(2)])
        self.assertEqual(["EnqueueJob"] * 2, [method for method, _, _ in self.calls])

    def test_tasks_share_calls_of_limited_size_on_any_event_loop(self) -> None:
        for _ in range(2):
            jobs = self.together(*(self.swim.enqueue("a:b", {"n": n}) for n in range(250)))
            self.assertEqual([str(n) for n in range(250)], [job.id for job in jobs])
        self.assertEqual([1, 1, 50, 50, 100, 100, 100, 100], sorted(len(jobs) for _, jobs, _ in self.calls))

    def test_threads_share_a_call(self) -> None:
        self.assertEqual(("0", ["1", "2", "3"]), self.with_threads(lambda: None))
        self.assertEqual([1, 4], [len(jobs) for _, jobs, _ in self.calls])

    def test_an_interrupted_thread_does_not_strand_the_others(self) -> None:
        error, ids = self.with_threads(mock.Mock(side_effect=KeyboardInterrupt))
        self.assertEqual((KeyboardInterrupt, ["1", "2", "3"]), (type(error), ids))

    def test_a_cancelled_task_does_not_strand_the_others(self) -> None:
        async def cancel_two() -> list[Any]:
            tasks = [asyncio.create_task(self.swim.enqueue("a:slow" if n == 0 else "a:b", {"n": n})) for n in range(4)]
            await asyncio.to_thread(self.is_held.wait, 60)
            tasks[0].cancel()
            tasks[2].cancel()
            await asyncio.wait(tasks)
            return [task.cancelled() or task.result().id for task in tasks]

        with mock.patch.object(self.swim._shared_calls, "_calls", 1):
            self.assertEqual([True, "1", True, "3"], asyncio.run(cancel_two()))
        self.assertEqual([4], [len(jobs) for jobs in self.batches()])

    def test_each_call_has_its_own_error_warnings_and_namespace(self) -> None:
        with self.assertLogs("swim_orchestrator", "WARNING"):
            bad, odd, good = self.together(*(self.swim.enqueue(f"a:{name}", namespace=name) for name in ("bad", "odd", "good")))
        [alone] = self.together(self.swim.enqueue("a:bad"))
        self.assertEqual((SwimError, vars(alone)), (type(bad), vars(bad)))
        self.assertEqual([("odd", ("Look out.",)), ("good", ())], [(job.namespace, job.warnings) for job in (odd, good)])
        self.assertEqual([["bad", "odd", "good"]], [[job.namespace for job in jobs] for jobs in self.batches()])

    def test_each_job_has_its_own_trace_and_headers(self) -> None:
        traces = [f"00-{digit * 32}-{digit * 16}-01" for digit in "12"] + [""]

        async def in_handler(trace: str) -> None:
            _copies.current.set(Context(traceparent=trace, tracestate=trace and "a=b", headers={"from": trace}))
            await self.swim.enqueue("a:b")

        # OpenTelemetry would give each call a span with a random ID.
        with mock.patch.object(_tracing, "_trace", None):
            self.together(*map(in_handler, traces))
        [jobs] = self.batches()
        expected = [(trace, trace and "a=b", trace) for trace in traces]
        self.assertEqual(expected, [(job.traceparent, job.tracestate, job.headers["from"]) for job in jobs])
        self.assertEqual({None}, {trace for _, _, trace in self.calls})

    def test_jobs_that_could_delay_others_are_kept_apart(self) -> None:
        options: list[Any] = [{"key": "k"}, {"after": "id"}, {"arguments": {"text": "x" * 20_000}}, {"ack": "all"}, {}, {}]
        self.together(*(self.swim.enqueue(f"a:{index}", **one) for index, one in enumerate(options)))
        self.assertEqual([["a:4", "a:5"]], [[job.handler for job in jobs] for jobs in self.batches()])

    def test_a_slow_job_does_not_hold_up_the_others(self) -> None:
        async def then_release() -> str:
            job = await self.swim.enqueue("a:b", {"n": 2})
            self.gate.set()
            return job.id

        with mock.patch.object(_shared_calls, "_WAIT", 0.05):
            slow, other = self.together(self.swim.enqueue("a:slow", {"n": 1}), then_release())
        self.assertEqual(("1", "2"), (slow.id, other))
        self.assertIn(["a:b"], [[job.handler for job in jobs] for _, jobs, _ in self.calls])
        self.assertEqual(3, len({job.key for _, jobs, _ in self.calls for job in jobs}))

    def test_a_transient_failure_repeats_only_its_job_and_pauses_sharing(self) -> None:
        jobs = self.together(self.swim.enqueue("a:busy", {"n": 1}), self.swim.enqueue("a:b", {"n": 2}))
        self.assertEqual(["1", "2"], [job.id for job in jobs])
        alone = [jobs[0] for method, jobs, _ in self.calls if method == "EnqueueJob" and jobs[0].handler != "a:first"]
        self.assertEqual(self.batches()[0][:1], alone)
        self.together(self.swim.enqueue("a:b"), self.swim.enqueue("a:b"))
        self.assertEqual(1, len(self.batches()))

    def test_the_rejection_of_a_shared_call_fails_no_job(self) -> None:
        self.has_batches = False
        self.assertEqual(["0", "1"], [job.id for job in self.together(*(self.swim.enqueue("a:b", {"n": n}) for n in range(2)))])
        self.assertEqual(1, len(self.batches()))

    @unittest.skipUnless(importlib.util.find_spec("gevent"), "Needs gevent")
    def test_greenlets_share_calls_even_if_the_client_was_created_before_the_patch(self) -> None:
        environment = {**os.environ, "PYTHONPATH": str(Path(_copies.__file__).resolve().parents[1])}
        command = [sys.executable, "-c", _GEVENT, self.address]
        process = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=120)
        self.assertEqual([str(n) for n in range(20)], process.stdout.split(), process.stderr)
        self.assertGreater(max(map(len, self.batches())), 10)
