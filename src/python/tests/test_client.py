"""The client's settings, options and batches, against a small gRPC server on the loopback interface."""

import asyncio
import os
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from pathlib import Path
from typing import Any
from unittest import mock

import grpc

from swim_orchestrator import AsyncSwim, BatchError, JobRequest, Swim, SwimError, _copies
from swim_orchestrator._certificate import pin_of, root_in
from swim_orchestrator._messages import EnqueueJobsRequest, GetWorkflowRequest, response_class


class ClientTests(unittest.TestCase):
    def setUp(self) -> None:
        environment = {name: value for name, value in os.environ.items() if not name.startswith("SWIM_")}
        self.enterContext(mock.patch.dict(os.environ, environment, clear=True))
        self.batches: list[Any] = []
        self.runs: dict[str, list[dict[str, Any]]] = {}
        methods = {
            "EnqueueJobs": grpc.unary_unary_rpc_method_handler(self.enqueue_jobs, EnqueueJobsRequest.FromString),
            "GetWorkflow": grpc.unary_unary_rpc_method_handler(self.get_workflow, GetWorkflowRequest.FromString),
        }
        server = grpc.server(ThreadPoolExecutor(2), [grpc.method_handlers_generic_handler("swim.v1.Workflows", methods)])
        self.address = f"127.0.0.1:{server.add_insecure_port('127.0.0.1:0')}"
        server.start()
        self.addCleanup(server.stop, None)
        self.swim = self.enterContext(Swim(self.address))

    def enqueue_jobs(self, request: Any, _: object) -> bytes:
        self.batches.append(request.jobs)
        answers = []
        for job in request.jobs:
            if job.handler == "a:bad":
                answers.append({"error": {"code": "INVALID_ARGUMENT", "message": "No."}})
            elif job.handler == "a:full" or (job.handler == "a:busy" and len(self.batches) == 1):
                answers.append({"error": {"code": "BUSY", "retryable": True, "retry_after_ms": 60_000 if job.handler == "a:full" else 0}})
            else:
                answers.append({"submitted": {"workflow_id": job.key}})
        return response_class("EnqueueJobs")(answers=answers).SerializeToString()

    def get_workflow(self, request: Any, context: Any) -> bytes:
        if not self.runs.get(request.workflow_id):
            context.abort(grpc.StatusCode.NOT_FOUND, "The run was deleted.")
        return response_class("GetWorkflow")(workflow_id=request.workflow_id, **self.runs[request.workflow_id].pop(0)).SerializeToString()

    def test_a_job_names_its_namespace(self) -> None:
        jobs = self.swim.enqueue_many([JobRequest("a:b"), JobRequest("a:b", namespace="shop")])
        self.assertEqual(["default", "shop"], [job.namespace for job in jobs])

    def test_a_large_batch_is_split_and_keeps_its_order(self) -> None:
        jobs = self.swim.enqueue_many(JobRequest("a:b", key=str(number)) for number in range(2_001))
        self.assertEqual([1_000, 1_000, 1], [len(batch) for batch in self.batches])
        self.assertEqual([str(number) for number in range(2_001)], [job.id for job in jobs])

    def test_a_batch_repeats_only_transient_failures_with_the_same_key(self) -> None:
        with self.assertRaisesRegex(BatchError, "1 of 3 jobs failed.*index 1") as raised:
            self.swim.enqueue_many([JobRequest("a:b"), JobRequest("a:bad"), JobRequest("a:busy")])
        self.assertEqual([self.batches[0][2]], list(self.batches[1]))
        self.assertEqual([False, True, False], [isinstance(result, SwimError) for result in raised.exception.results])

    def test_a_replacement_does_not_overtake_one_that_has_failed(self) -> None:
        with self.assertRaisesRegex(BatchError, "2 of 2"):
            self.swim.enqueue_many(JobRequest(name, key="k", if_key_exists="replace") for name in ("a:full", "a:b"))
        self.assertEqual([["a:full"]], [[job.handler for job in batch] for batch in self.batches])

    def test_the_async_client_follows_a_chain_past_a_deleted_run(self) -> None:
        succeeded = {"state": "WORKFLOW_STATE_SUCCEEDED"}
        chain = {"first_id": "first", "next_id": "gone", "followed": True}
        self.runs["first"] = [{**succeeded, "chain": {**chain, "newest_id": id}} for id in ("gone", "last")]
        self.runs["last"] = [{**succeeded, "output_json": "42"}]

        async def wait() -> object:
            async with AsyncSwim(self.address) as swim:
                return await swim.result("first")

        self.assertEqual(42, asyncio.run(wait()))

    def test_a_masked_result_is_not_returned(self) -> None:
        self.runs["masked"] = [{"state": "WORKFLOW_STATE_SUCCEEDED", "output_json": '{"token":"***"}', "masked": True}]
        with self.assertRaisesRegex(SwimError, "VALUE_MASKED"):
            self.swim.result("masked")

    def test_a_proxy_in_the_environment_is_ignored(self) -> None:
        os.environ.update(grpc_proxy=f"http://{self.address}", http_proxy=f"http://{self.address}", no_proxy="", no_grpc_proxy="")
        self.assertEqual("k", self.swim.enqueue_many([JobRequest("a:b", key="k")])[0].id)

    def test_a_forked_process_gets_advice_instead_of_hanging(self) -> None:
        with mock.patch.dict(_copies.shared, grpc_process=os.getpid() + 1), self.assertRaisesRegex(RuntimeError, "spawn"):
            self.swim.result("id")

    def test_invalid_options_are_explained(self) -> None:
        cases: list[tuple[dict[str, Any], str]] = [
            ({"dealy": 5}, "Did you mean 'delay'"),
            ({"delay": "soon"}, "not a duration"),
            ({"timeout": float("nan")}, "must be from 0"),
            ({"at": datetime(2030, 1, 1)}, "time zone"),
            ({"headers": {"tenant": 7}}, "dict of strings"),
            ({"key": ""}, "Pass None"),
            ({"if_key_exists": "replace"}, "needs a key"),
        ]
        for options, advice in cases:
            with self.subTest(options), self.assertRaisesRegex((TypeError, ValueError), advice):
                JobRequest("a:b", **options)

    def test_addresses_are_parsed(self) -> None:
        self.assertEqual("<Swim a:7400,[::1]:1,b.example:2>", repr(Swim("a, [::1]:1,http://b.example:2/")))
        for text in ["", "a:0", "a:b", "::1", "https://a"]:
            with self.subTest(text), self.assertRaises(ValueError):
                Swim(text)

    def test_errors_never_quote_a_token(self) -> None:
        secret = "swimu_" + "secret" * 30
        for name in ("servers", "token", "token_file"):
            with self.subTest(name), self.assertRaises((SwimError, ValueError)) as raised:
                Swim(**{name: secret})
            self.assertNotIn("secret", str(raised.exception))

    def test_quoted_settings_are_rejected(self) -> None:
        with self.assertRaisesRegex(SwimError, "quotation mark"):
            Swim(token='"swimu_A"')
        with self.assertRaisesRegex(ValueError, "quotation mark"):
            Swim("'127.0.0.1:1'")

    def test_a_token_file_is_read_as_utf8(self) -> None:
        path = Path(self.enterContext(tempfile.TemporaryDirectory()), "token")
        for encoding, error in [("utf-8-sig", "is a join token"), ("utf-16", r"U\+FFFD.*UTF-16"), ("utf-16-le", r"U\+0000.*UTF-16")]:
            path.write_text("swimj_A\n", encoding)
            with self.subTest(encoding), self.assertRaisesRegex(SwimError, error):
                Swim(token_file=path)

    def test_malformed_certificates_are_rejected(self) -> None:
        for data in [b"", b"\x30", b"\x30\x80\0\0", b"\x30\x84\xff\xff\xff\xff", b"\x30\x06\x30\0\x30\0\x03\0", b"\x30\0\x30\0"]:
            for read in (pin_of, root_in):
                with self.subTest(data), self.assertRaises(ValueError):
                    read(data)
