"""Wraps the grpc package, which no other module imports. Its errors become SwimError."""

import asyncio
import contextlib
from collections.abc import Iterator
from typing import Any, TypeAlias

import grpc

from ._errors import SwimError
from ._hosts import check_process as check_process
from ._hosts import is_forked as is_forked
from ._hosts import prepare_process
from ._messages import Message, NodeMessage, WorkerMessage, parse_error, path_of, response_class
from ._settings import Address
from ._token import Token
from ._trust import establish_trust, tls_failed, unreachable

Metadata: TypeAlias = list[tuple[str, str]]

_OPTIONS: list[tuple[str, object]] = [
    # Like the .NET client, ignore http_proxy. It is meant for the internet, and would break connections within the cluster's network.
    ("grpc.enable_http_proxy", 0),
    # A new channel must open a new connection, instead of sharing a broken one and its reconnection delay.
    ("grpc.use_local_subchannel_pool", 1),
    ("grpc.enable_retries", 0),
    ("grpc.service_config_disable_resolution", 1),
    ("grpc.max_receive_message_length", 64 << 20),
    ("grpc.max_metadata_size", 64 << 10),
]
_OVERLOAD_CODES = ("BUSY", "QUEUE_FULL", "RATE_LIMITED")
_BROKEN_CONNECTION_STATUSES = ("UNAVAILABLE", "CANCELLED", "INTERNAL", "UNKNOWN")


def error_of(details: Message, is_unavailable: bool = False) -> SwimError:
    """Converts an error that a node has returned."""
    error = SwimError(
        details.code, details.message, retryable=details.retryable, retry_after=details.retry_after_ms / 1000, holder=details.holder or None
    )
    error._is_server_specific = is_unavailable or details.code in _OVERLOAD_CODES
    error._successor, error._call_id = details.successor, details.call_id
    return error


class Channel:
    """A connection to one node. With TLS, creating it blocks for a handshake, and raises SwimError if the node isn't trusted."""

    def __init__(self, address: Address, token: Token | None, timeout: float) -> None:
        check_process()
        self._address = address
        self._methods: dict[str, Any] = {}
        self.pin = token.pin if token else None
        trust = establish_trust(address, token, timeout) if token else None
        prepare_process()
        if trust is None:
            self._channel = grpc.insecure_channel(f"dns:///{address}", _OPTIONS)
        else:
            name = ("grpc.ssl_target_name_override", trust.server_name)
            self._channel = grpc.secure_channel(f"dns:///{address}", grpc.ssl_channel_credentials(trust.root), [*_OPTIONS, name])

    def call(self, method: str, request: Message, trace: Metadata, token: Token | None, timeout: float) -> Message:
        """Calls a method of the Workflows service, and blocks."""
        try:
            return self._method(method)(request.SerializeToString(), timeout=timeout, metadata=_metadata_of(trace, token))
        except grpc.RpcError as failure:
            raise _describe(failure, self._address) from None

    async def call_async(self, method: str, request: Message, trace: Metadata, token: Token | None, timeout: float) -> Message:
        """Calls a method of the Workflows service. Unlike a channel of grpc.aio, this one works with any event loop."""
        loop, finished = asyncio.get_running_loop(), asyncio.Event()

        def on_done(_: object) -> None:
            # The loop may have been closed since the call was cancelled.
            with contextlib.suppress(RuntimeError):
                loop.call_soon_threadsafe(finished.set)

        try:
            call = self._method(method).future(request.SerializeToString(), timeout=timeout, metadata=_metadata_of(trace, token))
            call.add_done_callback(on_done)
            try:
                await finished.wait()
            finally:
                call.cancel()
            return call.result()
        except grpc.RpcError as failure:
            raise _describe(failure, self._address) from None

    def connect_worker(self, outgoing: Iterator[Message], token: Token | None) -> "Stream":
        """Opens a worker's stream. gRPC reads `outgoing` on a thread of its own."""
        connect = self._channel.stream_stream("/swim.v1.Workers/Connect", WorkerMessage.SerializeToString, NodeMessage.FromString)
        return Stream(connect(outgoing, metadata=_metadata_of([], token)), self._address)

    def close(self) -> None:
        self._channel.close()

    def _method(self, name: str) -> Any:
        if name not in self._methods:
            self._methods[name] = self._channel.unary_unary(path_of(name), None, response_class(name).FromString)
        return self._methods[name]


class Stream:
    """The messages from a node to a worker. Another thread can cancel the stream."""

    def __init__(self, call: Any, address: Address) -> None:
        self._call = call
        self._address = address

    def __iter__(self) -> Iterator[Message]:
        try:
            yield from self._call
        except grpc.RpcError as failure:
            raise _describe(failure, self._address) from None

    def cancel(self) -> None:
        self._call.cancel()


def _metadata_of(trace: Metadata, token: Token | None) -> Metadata:
    return [*trace, ("authorization", f"Bearer {token.text}")] if token else trace


def _describe(failure: Any, address: Address) -> SwimError:
    status, text = failure.code().name, failure.details() or ""
    trailer = next((value for key, value in failure.trailing_metadata() or () if key == "swim-error-bin"), None)
    details = None if trailer is None else parse_error(trailer)
    # A node also rejects unsupported features of a document with this status. For an unknown service or method, it keeps gRPC's own text.
    if status == "UNIMPLEMENTED" and (details is None or text in ("Service is unimplemented.", "Method is unimplemented.")):
        advice = "Check that it is a node's gRPC port, and upgrade nodes before clients."
        error = SwimError("MEMBER_TOO_OLD", f"{address} doesn't support this call. {advice}")
        # During a rolling upgrade, another node may have the method.
        error._is_server_specific = True
        return error
    if details is not None:
        return error_of(details, is_unavailable=status in ("UNAVAILABLE", "DEADLINE_EXCEEDED"))
    if status == "DEADLINE_EXCEEDED":
        error = SwimError("TIMEOUT", f"{address} did not answer in time.", retryable=True)
        error._is_server_specific = True
        return error
    if status == "UNAVAILABLE" and any(sign in text.lower() for sign in ("ssl handshake", "tls handshake", "peer name", "verification")):
        return tls_failed(address, f"its certificate was rejected. Check both clocks ({text})")
    if status in _BROKEN_CONNECTION_STATUSES:
        return unreachable(address, "Connection refused" if "Connection refused" in text else text or "the connection was cut")
    return SwimError(status, f"{address}: {text}")
