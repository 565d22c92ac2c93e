"""The outcomes of attempts that only Python handlers can have."""

import asyncio
import contextlib
import contextvars
import dataclasses
import logging
import sys
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from unittest import mock

from attempt_case import AttemptCase
from swim_orchestrator import Cancelled, Context, PermanentError, Swim, TaskError, _tracing, handler
from swim_orchestrator._attempt import Attempt
from swim_orchestrator._executor import Executor
from swim_orchestrator._messages import NodeMessage
from swim_orchestrator._outbox import Outbox


class AttemptTests(AttemptCase):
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
        self.assertTrue(self.outcome().not_started)
        gate.set()
        self.start(lambda job: asyncio.sleep(0))
        self.outcome()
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
                last = [last, *self.next_messages()][-1]

            actual = (last.stopped, last.unfinished.output_json, last.unfinished.checkpoint_advanced, last.output_json)
            self.assertEqual((True, "7", True, "") if checks else (False, "", False, "8"), actual)

    def test_an_asynchronous_handler_that_returns_on_cancellation_is_unfinished(self) -> None:
        started = threading.Event()

        async def wait(job: Context) -> int:
            with contextlib.suppress(asyncio.CancelledError):
                started.set()
                await asyncio.Event().wait()
            return 7

        attempt = self.start(wait)
        started.wait(60)
        attempt.cancel("SHUTDOWN")
        self.assertEqual("7", self.outcome().unfinished.output_json)

    def test_during_a_shutdown_only_an_unexpected_exception_is_an_interruption(self) -> None:
        def decline(job: Context) -> None:
            raise TaskError("No.", code="DECLINED")

        for function, expected in ((lambda job: 1 / 0, ""), (decline, "DECLINED"), (lambda job: object(), "INVALID_RESULT")):
            self.start(function, is_stopping=lambda: True)
            outcome = self.outcome()
            self.assertEqual((expected, not expected), (outcome.failure.code, outcome.stopped))

    def test_a_result_that_does_not_match_its_hint_fails_the_attempt(self) -> None:
        def half(job: Context) -> int:
            return 2.5

        def rounded(job: Context) -> float:
            return 2**53 + 1

        for function, reason in ((half, "The result is a number, which is not a valid int."), (rounded, "would arrive as float")):
            self.start(function)
            failure = self.outcome().failure
            self.assertEqual(("INVALID_RESULT", True), (failure.code, failure.permanent))
            self.assertIn(reason, failure.message)

    def test_an_exception_just_before_the_signal_is_an_interruption(self) -> None:
        self.start(lambda job: 1 / 0, is_stopping=iter([False, True]).__next__)
        self.assertTrue(self.outcome().stopped)

    def test_an_attempt_without_a_thread_is_handed_back_and_stalls_the_worker(self) -> None:
        with mock.patch.object(threading.Thread, "start", side_effect=RuntimeError):
            self.start(lambda job: None)
        self.assertTrue(self.outcome().not_started)
        self.assertTrue(self.executor.is_stalled)
        for _ in range(30):
            self.executor.tick()
        self.assertFalse(self.executor.is_stalled)

    def test_a_frozen_exception_keeps_its_meaning(self) -> None:
        @dataclasses.dataclass(frozen=True)
        class Declined(PermanentError):
            code: str = "DECLINED"

        def charge(job: Context) -> None:
            raise Declined

        self.start(charge)
        self.assertEqual("DECLINED", self.outcome().failure.code)

    def test_a_cancellation_wakes_every_sleeping_thread(self) -> None:
        job, sleeping = Context(), threading.Semaphore(0)
        wait = threading.Event.wait

        def announce(event: threading.Event, timeout: float | None = None) -> bool:
            if timeout == 60:
                sleeping.release()
            return wait(event, timeout)

        with ThreadPoolExecutor(4) as pool, mock.patch.object(threading.Event, "wait", announce):
            sleeps = [pool.submit(job.sleep, 60) for _ in range(4)]
            self.assertTrue(all(sleeping.acquire(timeout=30) for _ in sleeps))
            job.simulate_cancellation()
            self.assertEqual([Cancelled] * 4, [type(sleep.exception(30)) for sleep in sleeps])

    def test_a_plain_attempt_creates_nothing_for_features_that_it_does_not_use(self) -> None:
        with (
            mock.patch.object(_tracing, "_trace", None),
            mock.patch.object(self.executor, "in_thread", contextvars.Context().run),
            mock.patch("threading.Event", side_effect=AssertionError),
            mock.patch("contextlib.ExitStack", side_effect=AssertionError),
        ):
            self.start(lambda job: 7)
        self.assertEqual("7", self.outcome().output_json)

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
        entries = [fields["log"]["text"] for fields in outbox.take(2)]
        self.assertEqual((f"{100_001 - len(entries)} entries were dropped.", "99999"), (entries[0], entries[-1]))
        self.assertLess(len(entries), 5_000)


class MiddlewareTests(AttemptCase):
    def test_middleware_wraps_every_kind_of_handler_in_order_and_cannot_suppress_an_exception(self) -> None:
        tenant: contextvars.ContextVar[str] = contextvars.ContextVar("tenant")
        events: list[str] = []

        def layer(name: str) -> Any:
            @contextlib.contextmanager
            def wrap(job: Context) -> Iterator[None]:
                token = tenant.set(name)
                try:
                    yield
                except ValueError as error:
                    events.append(f"{name} saw {error} in {job.handler}")
                tenant.reset(token)

            return wrap

        def fail(job: Context) -> None:
            raise ValueError(tenant.get())

        async def fail_later(job: Context) -> None:
            await asyncio.sleep(0)
            fail(job)

        for function in (fail, fail_later, lambda job: fail_later(job)):
            events.clear()
            self.start(function, middleware=[layer("outer"), layer("inner")])
            self.assertEqual("ValueError", self.outcome().failure.code)
            self.assertEqual(["inner saw inner in a:b", "outer saw inner in a:b"], events)

    def test_middleware_can_fail_an_attempt_whose_handler_has_returned(self) -> None:
        @contextlib.contextmanager
        def commit(job: Context) -> Iterator[None]:
            yield
            raise TaskError("The commit failed.", code="CONFLICT")

        self.start(lambda job: 1, middleware=[commit])
        self.assertEqual("CONFLICT", self.outcome().failure.code)

    def test_middleware_of_another_form_is_rejected_at_startup(self) -> None:
        def bare(job: Context) -> Iterator[None]:
            yield

        async def later(job: Context) -> Any:
            yield

        for layer in (bare, contextlib.asynccontextmanager(later), None):
            with self.assertRaisesRegex(TypeError, "contextmanager"):
                Swim("127.0.0.1:1", token="").worker([handler("a:b")(lambda job: None)], middleware=[layer])
