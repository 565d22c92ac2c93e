"""The package inside other software: Django, gevent, Gunicorn, and a second copy of itself."""

import importlib
import importlib.util
import os
import subprocess
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any
from unittest import mock

import grpc

import swim_orchestrator
from attempt_case import AttemptCase
from swim_orchestrator import Context, JobRequest, Swim, handler
from swim_orchestrator._messages import NodeMessage, WorkerMessage


def _needs(module: str) -> Any:
    return unittest.skipUnless(importlib.util.find_spec(module), f"Needs {module}")


def _run(*arguments: str, **options: Any) -> subprocess.CompletedProcess[str]:
    environment = {name: value for name, value in os.environ.items() if not name.startswith("SWIM_")}
    environment["PYTHONPATH"] = str(Path(swim_orchestrator.__file__).resolve().parents[1])
    return subprocess.run([sys.executable, *arguments], env=environment, capture_output=True, text=True, timeout=120, **options)


@_needs("django")
class DjangoTests(AttemptCase):
    def test_a_broken_connection_does_not_reach_the_next_attempt(self) -> None:
        import django
        from asgiref.sync import sync_to_async
        from django.conf import settings
        from django.db import connection

        folder = self.enterContext(tempfile.TemporaryDirectory())
        database = {"ENGINE": "django.db.backends.sqlite3", "NAME": f"{folder}/shop.db"}
        settings.configure(DATABASES={"default": database}, LOGGING_CONFIG=None)
        django.setup()

        def query(job: Context) -> int:
            connection.cursor().execute("select 1")
            connection.connection.close()
            return 1

        async def query_later(job: Context) -> int:
            return await sync_to_async(query)(job)

        for function in [query, query_later, lambda job: query_later(job)] * 3:
            self.start(function)
            self.assertEqual("1", self.outcome().output_json)


class CopyTests(AttemptCase):
    def setUp(self) -> None:
        super().setUp()
        with mock.patch.dict(sys.modules):
            for name in [name for name in sys.modules if name.startswith("swim_orchestrator")]:
                del sys.modules[name]
            self.copy = importlib.import_module("swim_orchestrator")

    def test_the_outcomes_of_a_second_copy_keep_their_meaning(self) -> None:
        def throw(error: BaseException) -> None:
            raise error

        self.start(lambda job: throw(self.copy.PermanentError("No.")))
        self.assertTrue(self.outcome().failure.permanent)
        self.start(lambda job: throw(self.copy.Snooze(1)))
        self.assertTrue(self.outcome().failure.snooze)
        self.start(lambda job: self.copy.ChildWorkflow("tasks: []"))
        self.assertEqual("tasks: []", self.outcome().workflow.document)

    def test_the_jobs_of_a_second_copy_inherit_headers(self) -> None:
        self.start(lambda job: self.copy.JobRequest("a:b")._finalize("").headers["tenant"], fields={"headers": {"tenant": "acme"}})
        self.assertEqual('"acme"', self.outcome().output_json)

    def test_a_handler_of_a_second_copy_is_rejected(self) -> None:
        foreign = self.copy.handler("a:b")(lambda job: None)
        self.assertRaisesRegex(TypeError, "second copy", JobRequest, foreign)
        self.assertRaisesRegex(TypeError, "second copy", Swim("127.0.0.1:1", token="").worker, [foreign])
        JobRequest(handler("a:b")(lambda job: None))


_WORKER = """
import asyncio, sys, time
from swim_orchestrator import Swim, handler

async def hang(job):
    await asyncio.to_thread(lambda: (worker.stop(wait=False), time.sleep(600)))

worker = Swim(sys.argv[1]).worker([handler("a:b")({})], drain_timeout=0)
{}
worker.run()
"""


class ProcessTests(unittest.TestCase):
    def setUp(self) -> None:
        self.outcomes: list[str] = []
        connect = grpc.stream_stream_rpc_method_handler(self.connect, WorkerMessage.FromString, NodeMessage.SerializeToString)
        server = grpc.server(ThreadPoolExecutor(2), [grpc.method_handlers_generic_handler("swim.v1.Workers", {"Connect": connect})])
        self.address = f"127.0.0.1:{server.add_insecure_port('127.0.0.1:0')}"
        server.start()
        self.addCleanup(server.stop, None)

    def connect(self, messages: Any, _: object) -> Any:
        for message in messages:
            if message.HasField("hello"):
                yield NodeMessage(ping={"lease_ms": 600_000})
                yield NodeMessage(token="t", assignment={"tool": "a:b"})
            elif message.drain:
                yield NodeMessage(ping={"lease_ms": 600_000, "drained": True})
            elif message.token:
                self.outcomes.append(message.WhichOneof("kind"))
                yield NodeMessage(token="t", release=True)

    def test_the_process_exits_although_a_cancelled_handler_has_left_a_thread(self) -> None:
        process = _run("-c", _WORKER.format("hang", ""), self.address)
        self.assertEqual((0, {"stopped"}), (process.returncode, set(self.outcomes)), process.stderr)

    @_needs("gevent")
    def test_a_worker_runs_under_gevent_even_if_it_was_created_before_the_patch(self) -> None:
        program = _WORKER.format("lambda job: worker.stop(wait=False)", "from gevent import monkey; monkey.patch_all()")
        process = _run("-c", program, self.address)
        self.assertEqual((0, {"output_json"}), (process.returncode, set(self.outcomes)), process.stderr)

    @_needs("gunicorn")
    def test_a_call_in_the_master_of_gunicorn_fails_at_startup(self) -> None:
        folder = self.enterContext(tempfile.TemporaryDirectory())
        Path(folder, "shop.py").write_text(f"from swim_orchestrator import Swim\nSwim('{self.address}').enqueue('a:b')")
        process = _run("-m", "gunicorn", "--preload", "--bind", "127.0.0.1:0", "shop:app", cwd=folder)
        self.assertNotEqual(0, process.returncode)
        self.assertIn("post_worker_init", process.stderr)
