"""Holds the state of one stream between a worker and a node."""

import queue
from collections.abc import Iterator

from ._grpc import Stream
from ._messages import Message, WorkerMessage
from ._outbox import MessageFields, Outbox
from ._token import Token

# Outputs stop waiting for further ones as soon as they have this many characters together.
_FULL_BATCH_LENGTH = 32 << 10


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
        self._queue: queue.SimpleQueue[MessageFields | Outbox | None] = queue.SimpleQueue()

    def send(self, item: MessageFields | Outbox) -> None:
        """Queues a message, or an outbox whose messages are taken when its turn comes."""
        self._queue.put(item)

    def outgoing(self) -> Iterator[Message]:
        """Yields the messages in order. Outputs that are queued in a row share one message, because gRPC's cost is mostly per message."""
        yield self._hello
        outputs: list[MessageFields] = []
        length = 0
        while (item := self._queue.get()) is not None:
            for fields in item.take(self._number) if isinstance(item, Outbox) else [item]:
                if "output_json" in fields and self.ping is not None and self.ping.supports_outputs:
                    outputs.append(fields)
                    length += len(fields["token"]) + len(fields["output_json"])
                else:
                    yield from _take_as_one(outputs)
                    yield WorkerMessage(**fields)
            if length >= _FULL_BATCH_LENGTH or self._queue.empty():
                yield from _take_as_one(outputs)
                length = 0
        yield from _take_as_one(outputs)

    def finish(self) -> None:
        """Sends what is queued, and then ends the worker's side of the stream."""
        self.is_finished = True
        self._queue.put(None)

    def close(self) -> None:
        if self.stream:
            self.stream.cancel()
        self.finish()


def _take_as_one(outputs: list[MessageFields]) -> Iterator[Message]:
    if len(outputs) > 1:
        yield WorkerMessage(outputs={"outputs": outputs})
    elif outputs:
        yield WorkerMessage(**outputs[0])
    outputs.clear()
