"""The client's retries, against a scripted node on the loopback interface."""

import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from unittest import mock

import grpc

from swim_orchestrator import Swim, SwimError, _failover, _messages, _results

ID = "0123456789abcdef0123456789abcdef"
UNAVAILABLE = _messages._Error(code="NO_REPLICA_REACHABLE", message="No owner responded.", retryable=True)


class FailoverTests(unittest.TestCase):
    def setUp(self) -> None:
        self.requests: list[Any] = []
        self.enterContext(mock.patch.object(_failover, "backoff", return_value=0.01))

    def start(self, timeout: float = 30, **methods: Callable[[Any], Any]) -> Swim:
        """Each method returns the fields of its response, or an error."""

        def handler_of(name: str) -> Any:
            def respond(data: bytes, context: Any) -> bytes:
                request = _messages._class_of(_messages._METHODS[name].input_type).FromString(data)
                self.requests.append(request)
                if not isinstance(answer := methods[name](request), dict):
                    context.set_trailing_metadata([("swim-error-bin", answer.SerializeToString())])
                    context.abort(grpc.StatusCode.UNAVAILABLE, answer.message)
                return _messages.response_class(name)(**answer).SerializeToString()

            return grpc.unary_unary_rpc_method_handler(respond)

        handlers = {name: handler_of(name) for name in methods}
        services = [grpc.method_handlers_generic_handler(f"swim.v1.{name}", handlers) for name in ("Workflows", "Schedules")]
        server = grpc.server(ThreadPoolExecutor(2), services)
        port = server.add_insecure_port("127.0.0.1:0")
        server.start()
        self.addCleanup(server.stop, None)
        return self.enterContext(Swim(f"127.0.0.1:{port}", token="", timeout=timeout))

    def test_a_call_outlasts_an_outage_and_repeats_a_trigger_with_the_same_id(self) -> None:
        swim = self.start(TriggerSchedule=lambda _: UNAVAILABLE if len(self.requests) < 10 else {"workflow_id": ID})
        self.assertEqual(ID, swim.schedules.trigger("digest").id)
        self.assertRegex(",".join({request.request_id for request in self.requests}), r"^\w{32}$")

    def test_a_retry_is_repeated_with_the_same_id(self) -> None:
        swim = self.start(
            GetWorkflow=lambda _: {"workflow_id": ID, "state": "WORKFLOW_STATE_FAILED"},
            RetryWorkflow=lambda _: UNAVAILABLE if len(self.requests) == 2 else {},
        )
        self.assertTrue(swim.retry(ID))
        self.assertEqual(self.requests[1], self.requests[2])
        self.assertTrue(self.requests[1].request_id)

    def test_the_error_of_a_job_speaks_of_its_handler(self) -> None:
        task = {"id": "swim-job", "state": "TASK_STATE_FAILED", "attempt": 2, "error": {"code": "BROKEN", "message": "No."}}
        swim = self.start(GetWorkflow=lambda _: {"workflow_id": ID, "state": "WORKFLOW_STATE_FAILED", "tasks": [task]})
        with self.assertRaisesRegex(SwimError, "Its handler failed in attempt 2: No."):
            swim.result(ID)

    def test_a_permanent_error_is_not_retried(self) -> None:
        with self.assertRaisesRegex(SwimError, "BROKEN"):
            self.start(FindWorkflow=lambda _: _messages._Error(code="BROKEN")).find("key")
        self.assertEqual(1, len(self.requests))

    def test_a_lookup_or_list_that_cannot_be_answered_names_its_cause(self) -> None:
        first = {"workflows": [{"workflow_id": ID}], "next_page_token": "2"}
        swim = self.start(1, FindWorkflow=lambda _: UNAVAILABLE, ListWorkflows=lambda r: {"incomplete": True} if r.page_token else first)
        with mock.patch.object(_failover, "_LAST_TRY", 0.9):
            for call in (lambda: swim.find("key"), lambda: list(swim.list())):
                with self.assertRaisesRegex(SwimError, "NO_REPLICA_REACHABLE"):
                    call()

    def test_a_result_outlasts_the_time_limit_of_a_call(self) -> None:
        finished = {"workflow_id": ID, "state": "WORKFLOW_STATE_SUCCEEDED", "output_json": "7"}
        with self.assertLogs("swim_orchestrator") as logs, mock.patch.object(_results, "_WAIT", 0):
            swim = self.start(0.3, GetWorkflow=lambda _: finished if logs.output else UNAVAILABLE)
            self.assertEqual(7, swim.result(ID))

    def test_the_timeout_of_a_result_names_the_last_cause(self) -> None:
        with self.assertRaisesRegex(TimeoutError, "NO_REPLICA_REACHABLE"):
            self.start(GetWorkflow=lambda _: UNAVAILABLE).result(ID, timeout=0)

    def test_an_idle_connection_is_not_used_again(self) -> None:
        swim = self.start(FindWorkflow=lambda _: {"workflow_id": ID})
        channels = self.enterContext(mock.patch.object(_failover, "Channel", wraps=_failover.Channel))
        clock = self.enterContext(mock.patch.object(_failover, "time", wraps=_failover.time))
        for now, count in [(0, 1), (1, 1), (60, 2)]:
            clock.time.return_value = now
            swim.find("key")
            self.assertEqual(count, channels.call_count)
