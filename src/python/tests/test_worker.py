"""The worker's connection during a stall and a change of its token, against a scripted channel."""

import queue
import threading
import unittest
from collections.abc import Iterator
from typing import Any
from unittest import mock

from swim_orchestrator import Context, SwimError, _connection, _executor, _session, _worker, handler
from swim_orchestrator._connection import Connection
from swim_orchestrator._messages import NodeMessage, WorkerMessage
from swim_orchestrator._outbox import Outbox
from swim_orchestrator._settings import Address


class _Stream:
    """Answers like a node, and keeps what the worker has sent."""

    def __init__(self, outgoing: Iterator[Any], token: str) -> None:
        self.token = token
        self.hello = next(outgoing).hello
        self._sent: queue.SimpleQueue[Any] = queue.SimpleQueue()
        self._replies: queue.SimpleQueue[Any] = queue.SimpleQueue()
        self.reply(ping={"lease_ms": 600_000})
        threading.Thread(target=self._read, args=(outgoing,), daemon=True).start()

    def __iter__(self) -> Iterator[Any]:
        if self.token == "rejected":
            raise SwimError("PERMISSION_DENIED", "No.")
        while (reply := self._replies.get()) is not None:
            yield reply

    def cancel(self) -> None:
        self._replies.put(None)

    def reply(self, **fields: Any) -> None:
        self._replies.put(NodeMessage(**fields))

    def next(self) -> Any:
        return self._sent.get(timeout=60)

    def _read(self, outgoing: Iterator[Any]) -> None:
        for message in outgoing:
            self._sent.put(message)
            if message.drain:
                self.reply(ping={"lease_ms": 600_000, "drained": True})
            elif message.token:
                self.reply(token=message.token, release=True)
        self.cancel()


class WorkerTests(unittest.TestCase):
    def setUp(self) -> None:
        self.streams: queue.SimpleQueue[_Stream] = queue.SimpleQueue()
        self.started, self.gate = threading.Event(), threading.Event()
        self.calls = 0
        self.enterContext(mock.patch.object(_session, "Channel", return_value=mock.Mock(connect_worker=self.connect)))
        self.enterContext(mock.patch.object(_session, "_SILENT_TICKS_MAX", 1_000_000))
        self.enterContext(mock.patch.object(_worker, "TICK", 0.005))
        self.settings = mock.Mock(servers=[Address("127.0.0.1", 1)], **{"read_token.return_value": "first"})

    def connect(self, outgoing: Iterator[Any], token: str) -> _Stream:
        self.streams.put(stream := _Stream(outgoing, token))
        return stream

    def block(self, job: Context) -> int:
        self.calls += 1
        self.started.set()
        self.gate.wait(60)
        return 7

    def start(self, function: Any) -> _Stream:
        self.enterContext(_worker.Worker(self.settings, [handler("a:b")(function)], 4, None, (), 1))
        self.addCleanup(self.gate.set)
        stream = self.streams.get(timeout=60)
        self.assertTrue(stream.next().heartbeat)
        stream.reply(token="running", assignment={"tool": "a:b"})
        self.started.wait(60)
        return stream

    def test_a_blocked_loop_returns_the_tasks_that_have_not_started(self) -> None:
        async def block(job: Context) -> int:
            return self.block(job)

        with self.assertLogs("swim_orchestrator", "WARNING") as logs, mock.patch.object(_executor, "_STALL_TICKS", 1_000_000):
            stream = self.start(block)
            stream.reply(token="waiting", assignment={"tool": "a:b"})
            stream.reply(token="once", assignment={"tool": "a:b", "at_most_once": True})
            stream.reply(ping={"lease_ms": 600_000})
            self.assertFalse(stream.next().stalled)
            _executor._STALL_TICKS = 5
            self.assertTrue(stream.next().stalled)
            self.assertEqual({"waiting", "once"}, {message.token for message in (stream.next(), stream.next()) if message.not_started})
            stream.reply(token="late", assignment={"tool": "a:b"})
            self.assertTrue(stream.next().not_started)
            self.gate.set()
            missing = {("heartbeat", ""), ("output_json", "running")}
            while missing:
                message = stream.next()
                if not message.stalled:
                    missing.discard((message.WhichOneof("kind"), message.token))
        self.assertEqual(1, self.calls)
        self.assertRegex(logs.output[0], "(?s)a:b is blocking.*in block")

    def test_a_batch_is_processed_in_order(self) -> None:
        stream = self.start(lambda job: job.sleep(60) if self.started.is_set() else self.block(job))
        self.assertTrue(stream.hello.accepts_batches)
        parts = [{"token": "next", "assignment": {"tool": "a:b"}}, {"token": "next", "cancel": "CANCELLED"}]
        stream.reply(batch={"messages": parts})
        message = stream.next()
        self.assertEqual(("next", True), (message.token, message.stopped))

    def test_attempts_survive_a_new_token_even_if_it_is_rejected(self) -> None:
        stream = self.start(lambda job: self.block(job))
        with self.assertLogs("swim_orchestrator", "WARNING"):
            for token, expected in (("rejected", ["rejected", "first"]), ("second", ["second"])):
                self.settings.read_token.return_value = token
                stream.reply(ping={"lease_ms": 600_000})
                self.assertTrue(stream.next().stalled)
                stream.reply(ping={"lease_ms": 600_000})
                for used in expected:
                    stream = self.streams.get(timeout=60)
                    self.assertEqual((used, ["running"]), (stream.token, stream.hello.tokens))
                self.assertTrue(stream.next().heartbeat)
        self.gate.set()
        self.assertEqual("7", stream.next().output_json)


class OutputTests(unittest.TestCase):
    def send(self, outputs: list[str], supports_outputs: bool = True) -> list[Any]:
        """Queues an attempt for each output, with its index as the token. The output "null" has a log entry before it."""
        connection = Connection(1, WorkerMessage(hello={}), None)
        connection.ping = NodeMessage(ping={"supports_outputs": supports_outputs}).ping
        for index, output in enumerate(outputs):
            outbox = Outbox(str(index), connection.send)
            if output == "null":
                outbox.log("info", "Done.")
            outbox.end("output_json", output)
        connection.finish()
        return list(connection.outgoing())[1:]

    def test_queued_outputs_share_a_message_without_overtaking_others(self) -> None:
        expected = [
            WorkerMessage(outputs={"outputs": [{"token": "0", "output_json": "7"}, {"token": "1", "output_json": "8"}]}),
            WorkerMessage(token="2", log={"level": "info", "text": "Done."}),
            WorkerMessage(token="2", output_json="null"),
        ]
        self.assertEqual(expected, self.send(["7", "8", "null"]))

    def test_outputs_that_share_a_message_get_none_of_their_own(self) -> None:
        with mock.patch.object(_connection, "WorkerMessage", wraps=WorkerMessage) as create:
            [message] = self.send(["7"] * 16)
        self.assertEqual((16, 1), (len(message.outputs.outputs), create.call_count))

    def test_large_outputs_stay_separate(self) -> None:
        self.assertEqual(["0", "1"], [message.token for message in self.send(["1" * 100_000] * 2)])

    def test_an_older_node_gets_each_output_separately(self) -> None:
        self.assertEqual(["7", "8"], [message.output_json for message in self.send(["7", "8"], supports_outputs=False)])
