"""The outcomes of attempts that only Python handlers can have."""

import asyncio
import logging
import queue
import sys
import threading
import unittest
from collections.abc import Callable
from typing import Any

from swim_orchestrator import AttemptLogHandler, Context, PermanentError, handler
from swim_orchestrator._attempt import Attempt
from swim_orchestrator._executor import Executor
from swim_orchestrator._messages import NodeMessage
from swim_orchestrator._outbox import Outbox


class AttemptTests(unittest.TestCase):
    def setUp(self) -> None:
        self.executor = Executor(None)
        self.addCleanup(self.executor.close)
        self.woken: queue.SimpleQueue[Outbox] = queue.SimpleQueue()
        self.log: list[str] = []
        copier = AttemptLogHandler()
        logging.getLogger().addHandler(copier)
        self.addCleanup(logging.getLogger().removeHandler, copier)

    def start(self, function: Callable[..., Any], task_id: str = "a") -> Attempt:
        assignment = NodeMessage(assignment={"tool": "a:b", "task_id": task_id}).assignment
        attempt = Attempt(assignment, handler("a:b")(function), Outbox("token", self.woken.put), self.executor)
        attempt.start()
        return attempt

    def outcome(self) -> Any:
        while True:
            for message in self.woken.get(timeout=60).take(1):
                if not message.HasField("log"):
                    return message
                self.log.append(f"{message.log.level}: {message.log.text}")

    def test_the_applications_log_has_the_frames_of_a_sensitive_handlers_exception_but_no_messages(self) -> None:
        token = "hush"

        def reject(job: Context) -> None:
            raise RuntimeError(token) from KeyError(token)

        for declared, headers in ((["*"], {}), ([], {"swim-sensitive": "token"})):
            assignment = NodeMessage(assignment={"tool": "a:b", "headers": headers}).assignment
            with self.assertLogs("swim_orchestrator") as logs:
                Attempt(assignment, handler("a:b", sensitive=declared)(reject), Outbox("token", self.woken.put), self.executor).start()
                self.assertEqual(token, self.outcome().failure.message)
            self.assertRegex(logs.output[0], r"(?s)RuntimeError.*in reject.*Caused by: KeyError")
            self.assertNotIn(token, logs.output[0])

    def test_a_base_exception_fails_only_its_attempt(self) -> None:
        async def interrupt(job: Context) -> None:
            raise KeyboardInterrupt

        async def cancel_itself(job: Context) -> None:
            raise asyncio.CancelledError

        for code, function in dict(SystemExit=lambda job: sys.exit(3), KeyboardInterrupt=interrupt, CancelledError=cancel_itself).items():
            self.start(function)
            self.assertEqual(code, self.outcome().failure.code)

    def test_an_exception_with_a_lone_surrogate_is_sent_with_its_traceback(self) -> None:
        def fail(job: Context) -> None:
            logging.getLogger("shop").warning("Opening %s", "a file")
            raise OSError("name \udcff")

        self.start(fail)
        self.assertEqual("name \ufffd", self.outcome().failure.message)
        self.assertEqual("warn: Opening a file", self.log[0])
        self.assertRegex(self.log[1], "(?s)^error: Traceback.*in fail")

    def test_a_permanent_error_in_a_task_group_stays_permanent(self) -> None:
        async def decline() -> None:
            raise PermanentError("No.", code="DECLINED")

        async def charge(job: Context) -> None:
            async with asyncio.TaskGroup() as group:
                group.create_task(decline())

        self.start(charge)
        failure = self.outcome().failure
        self.assertEqual(("DECLINED", True), (failure.code, failure.permanent))

    def test_an_awaitable_from_a_synchronous_function_is_awaited(self) -> None:
        self.start(lambda job: asyncio.sleep(0, 42))
        self.assertEqual("42", self.outcome().output_json)

    def test_an_attempt_that_is_cancelled_behind_a_blocked_loop_never_runs(self) -> None:
        gate, calls = threading.Event(), []

        async def record(job: Context) -> None:
            calls.append(job)

        self.executor.in_loop(gate.wait)
        self.start(record).cancel("CANCELLED")
        gate.set()
        self.assertTrue(self.outcome().stopped)
        self.assertEqual([], calls)

    def test_the_end_of_the_applications_loop_is_an_interruption(self) -> None:
        started = asyncio.Event()

        async def wait(job: Context) -> None:
            started.set()
            await asyncio.Event().wait()

        async def application() -> None:
            self.executor = Executor(asyncio.get_running_loop())
            self.start(wait)
            await started.wait()

        asyncio.run(application())
        self.assertTrue(self.outcome().stopped)

    def test_a_return_after_a_cancellation_is_unfinished_only_if_the_handler_has_seen_it(self) -> None:
        for checks in (True, False):
            started, gate = threading.Event(), threading.Event()

            def work(job: Context, checks: bool = checks, started: threading.Event = started, gate: threading.Event = gate) -> int:
                started.set()
                gate.wait(60)
                job.checkpoint(1)
                return 7 if checks and job.cancelled else 8

            attempt = self.start(lambda job: work(job))
            started.wait(60)
            attempt.cancel("TIMEOUT")
            attempt.cancel("LEASE_LOST")
            gate.set()
            last = None
            while last is None or last.HasField("checkpoint_json"):
                last = [last, *self.woken.get(timeout=60).take(1)][-1]

            actual = (last.stopped, last.unfinished.output_json, last.unfinished.checkpoint_advanced, last.output_json)
            self.assertEqual((True, "7", True, "") if checks else (False, "", False, "8"), actual)

    def test_missing_arguments_are_retried_only_for_jobs(self) -> None:
        for task_id, is_permanent in [("swim-job", False), ("mail", True)]:
            self.start(lambda job, to: None, task_id)
            failure = self.outcome().failure
            self.assertEqual(("INVALID_ARGUMENT", is_permanent), (failure.code, failure.permanent))

    def test_a_log_flood_keeps_its_tail_and_an_old_connection_takes_nothing(self) -> None:
        outbox = Outbox("token")
        outbox.take(2)
        for number in range(100_000):
            outbox.log("info", str(number))
        self.assertEqual([], outbox.take(1))
        entries = [message.log.text for message in outbox.take(2)]
        self.assertEqual((f"{100_001 - len(entries)} entries were dropped.", "99999"), (entries[0], entries[-1]))
        self.assertLess(len(entries), 5_000)
