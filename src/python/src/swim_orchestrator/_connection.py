"""Holds the state of one stream between a worker and a node."""

import queue
from collections.abc import Iterator

from ._grpc import Stream
from ._messages import Message
from ._outbox import Outbox
from ._token import Token


class Connection:
    """Queues what a stream must send. The queue is bounded in practice, because each attempt is in it only a few times."""

    def __init__(self, number: int, hello: Message, token: Token | None) -> None:
        self.token = token
        self.stream: Stream | None = None
        # The node's last ping. Until the first one, the node hasn't accepted the stream.
        self.ping: Message | None = None
        self.silent_ticks = 0
        # Whether the worker is leaving this stream for one with a new token.
        self.is_renewing = False
        self.is_finished = False
        self._number = number
        self._hello = hello
        self._queue: queue.SimpleQueue[Message | Outbox | None] = queue.SimpleQueue()

    def send(self, item: Message | Outbox) -> None:
        """Queues a message, or an outbox whose messages are taken when its turn comes."""
        self._queue.put(item)

    def outgoing(self) -> Iterator[Message]:
        yield self._hello
        while (item := self._queue.get()) is not None:
            yield from item.take(self._number) if isinstance(item, Outbox) else [item]

    def finish(self) -> None:
        """Sends what is queued, and then ends the worker's side of the stream."""
        self.is_finished = True
        self._queue.put(None)

    def close(self) -> None:
        if self.stream:
            self.stream.cancel()
        self.finish()
