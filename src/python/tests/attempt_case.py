"""The fixture of the tests that run attempts."""

import logging
import queue
import unittest
from collections.abc import Callable
from typing import Any

from swim_orchestrator import AttemptLogHandler, handler
from swim_orchestrator._attempt import Attempt
from swim_orchestrator._executor import Executor
from swim_orchestrator._messages import NodeMessage, WorkerMessage
from swim_orchestrator._outbox import Outbox


class AttemptCase(unittest.TestCase):
    """Runs attempts without a node."""

    def setUp(self) -> None:
        self.executor = Executor(None)
        self.addCleanup(self.executor.close)
        self.woken: queue.SimpleQueue[Outbox] = queue.SimpleQueue()
        self.log: list[str] = []
        copier = AttemptLogHandler()
        logging.getLogger().addHandler(copier)
        self.addCleanup(logging.getLogger().removeHandler, copier)

    def start(self, function: Callable[..., Any], task_id: str = "a", fields: Any = None, **options: Any) -> Attempt:
        assignment = NodeMessage(assignment={"tool": "a:b", "task_id": task_id, **(fields or {})}).assignment
        attempt = Attempt(assignment, handler("a:b")(function), Outbox("token", self.woken.put), self.executor, **options)
        attempt.start()
        return attempt

    def next_messages(self) -> list[Any]:
        return [WorkerMessage(**fields) for fields in self.woken.get(timeout=60).take(1)]

    def outcome(self) -> Any:
        while True:
            for message in self.next_messages():
                if not message.HasField("log"):
                    return message
                self.log.append(f"{message.log.level}: {message.log.text}")
