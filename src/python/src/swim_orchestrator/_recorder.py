"""Records what a handler reports in a unit test."""

from collections.abc import Callable
from json import loads
from typing import Any

from ._outbox import Outbox


class Recorder(Outbox):
    """Takes the place of an attempt's outbox in a Context that no worker has created."""

    def __init__(self) -> None:
        super().__init__()
        self.logs: list[tuple[str, str]] = []
        self.progress_reports: list[tuple[float, str]] = []
        self.checkpoints: list[Any] = []
        self.on_checkpoint: Callable[[], None] = lambda: None

    def log(self, level: str, text: str) -> None:
        self.logs.append((level, text))

    def progress(self, fraction: float, message: str) -> None:
        self.progress_reports.append((fraction, message))

    def checkpoint(self, json: str) -> None:
        self.checkpoints.append(loads(json))
        self.on_checkpoint()
