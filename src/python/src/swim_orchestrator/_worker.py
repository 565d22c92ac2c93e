"""Defines the worker's life cycle: startup, signals and graceful shutdown."""

import asyncio
import atexit
import contextlib
import logging
import os
import secrets
import signal
import socket
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from types import FrameType
from typing import Any

from ._attempt import SHUTDOWN, Attempt
from ._copies import reject_other_copy
from ._executor import Executor, abandon_pool_threads
from ._handler import Handler, Target
from ._hosts import check_process, is_forked, prepare_process, uses_gevent
from ._messages import Message, WorkerHello
from ._middleware import Middleware, validate
from ._outbox import Outbox
from ._session import TICK, Session
from ._settings import Settings, variable

_SLOTS_MAX = 10_000

# The seconds that handlers have to stop after a shutdown has cancelled them.
_CANCEL_GRACE = 5.0

_log = logging.getLogger(__package__)


class Worker:
    """Runs handlers for a cluster. Create one with `Swim.worker`, and start it once with `run`, `run_async` or `start`.

    Each synchronous handler runs on its own thread, and asynchronous handlers share one event loop. The connection has separate
    threads, so a handler that blocks keeps its lease. The exception is C code that holds the GIL for many seconds.
    While the event loop has been blocked for three seconds, the worker returns the tasks that haven't started, and takes no others.
    """

    def __init__(
        self,
        settings: Settings,
        handlers: Iterable[Handler[..., Any]],
        slots: int,
        total_slots: int | None,
        capabilities: Sequence[str],
        drain_timeout: float,
        middleware: Iterable[Middleware] = (),
    ) -> None:
        for name, count in {"slots": slots, "total_slots": 1 if total_slots is None else total_slots}.items():
            if not isinstance(count, int) or not 1 <= count <= _SLOTS_MAX:
                raise ValueError(f"{name} is {count!r}, but must be from 1 to {_SLOTS_MAX}.")
        self._handlers: dict[str, Handler[..., Any]] = {}
        pools: dict[str, list[Message]] = {}
        for handler in [handlers] if callable(handlers) else handlers:
            reject_other_copy(handler, Target)
            if not isinstance(handler, Handler):
                raise TypeError(f'{handler!r} is not a handler. Make @handler("pool:task") the outermost decorator of its function.')
            for name, task in handler._declare():
                if name in self._handlers:
                    raise ValueError(f"Two handlers have the name {name}. Rename or remove one.")
                self._handlers[name] = handler
                pools.setdefault(name.partition(":")[0], []).append(task)
        if not pools:
            raise ValueError("The worker has no handlers. Pass at least one.")
        self._hello = WorkerHello(
            pools=[{"name": name, "slots": slots, "tasks": tasks} for name, tasks in pools.items()],
            capabilities=[capabilities] if isinstance(capabilities, str) else capabilities,
            total_slots=total_slots,
            accepts_batches=True,
        )
        self._middleware = validate(middleware)
        self._settings = settings
        self._drain_timeout = drain_timeout
        self._session: Session | None = None
        self._error: BaseException | None = None
        self._finished = threading.Event()
        # The first request drains, the second cancels the handlers, and the third stops waiting. A signal handler must take no lock.
        self._stop_requests = 0

    def __enter__(self) -> "Worker":
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    @property
    def is_connected(self) -> bool:
        """Whether a node has accepted the worker's current connection. Use it for health checks."""
        return self._session is not None and self._session.is_connected

    def run(self) -> None:
        """Runs the worker until SIGTERM, Ctrl+C or `stop`, and shuts it down gracefully. A second signal cancels the handlers at once.

        While no node is reachable, the worker logs warnings and keeps trying.

        Raises:
            SwimError: The cluster has rejected the worker at startup, for example because of an invalid limit or a missing grant.
        """
        with self._stopping_on_signals():
            self.start()
            self._wait()

    async def run_async(self) -> None:
        """Runs the worker until `stop` is called or this task is cancelled, and shuts it down gracefully. It doesn't handle signals.

        Asynchronous handlers run on the current event loop, so they can share its connection pools.

        Raises:
            SwimError: The cluster has rejected the worker at startup.
        """
        self._start(asyncio.get_running_loop())
        cancellation = None
        while not self._finished.is_set():
            try:
                await asyncio.sleep(TICK)
            except asyncio.CancelledError as error:
                cancellation = error
                self._stop_requests += 1
        if failure := cancellation or self._error:
            raise failure

    def start(self) -> None:
        """Starts the worker in the background. It shuts down gracefully when you call `stop`, or when the interpreter exits."""
        self._start(None)

    def stop(self, *, wait: bool = True) -> None:
        """Shuts down gracefully: takes no new tasks, waits for running handlers until the drain timeout, and then cancels them.

        Args:
            wait: Whether to block until the worker has stopped. Pass False in a handler or on an event loop.
        """
        self._stop_requests = self._stop_requests or 1
        if wait and self._session:
            self._wait()

    def _start(self, loop: asyncio.AbstractEventLoop | None) -> None:
        check_process()
        if self._session:
            raise RuntimeError("A worker can be started only once. Create a new one.")
        host = socket.gethostname().encode("ascii", "ignore").decode()[:64]
        self._hello.worker_id = variable("SWIM_WORKER_ID") or f"{host}-{os.getpid()}-{secrets.token_hex(3)}"
        if loop is None and uses_gevent():
            self._reject_async_handlers()
        prepare_process()
        executor = Executor(loop)

        def new_attempt(assignment: Message, outbox: Outbox) -> Attempt:
            handler = self._handlers.get(assignment.tool)
            return Attempt(assignment, handler, outbox, executor, self._middleware, lambda: self._stop_requests > 0)

        self._session = Session(self._settings, self._hello, executor, new_attempt)
        atexit.register(self._stop_at_exit)
        threading.Thread(target=self._supervise, args=(self._session, executor), name="swim-worker", daemon=True).start()

    def _reject_async_handlers(self) -> None:
        # Greenlets share one thread, so all of them would appear to run inside the event loop.
        for name, handler in self._handlers.items():
            if handler._is_async:
                raise RuntimeError(f"{name} is asynchronous, but gevent has patched this process. Use 'def', or a worker without gevent.")

    def _stop_at_exit(self) -> None:
        # A forked process inherits this callback, but not the worker's threads.
        if not is_forked():
            self.stop()

    def _wait(self) -> None:
        # Python runs signal handlers only on the main thread, which a signal doesn't always wake.
        while not self._finished.wait(TICK):
            pass
        if self._error:
            raise self._error

    def _supervise(self, session: Session, executor: Executor) -> None:
        try:
            reader = threading.Thread(target=self._read, args=(session,), name="swim-connection", daemon=True)
            reader.start()
            self._tick_until(session, lambda: self._stop_requests > 0)
            self._shut_down(session)
            reader.join(1)
        except BaseException as error:
            self._error = error
            session.close()
        finally:
            executor.close()
            atexit.unregister(self._stop_at_exit)
            self._finished.set()

    def _read(self, session: Session) -> None:
        try:
            session.stay_connected()
        except BaseException as error:
            self._error = error
            _log.error("The worker has stopped. %s", error)

    def _shut_down(self, session: Session) -> None:
        _log.info("The worker is shutting down, and waits up to %g seconds for its handlers.", self._drain_timeout)
        session.drain()
        drain_end = time.monotonic() + self._drain_timeout
        self._tick_until(session, lambda: session.is_drained or self._stop_requests > 1 or time.monotonic() >= drain_end)
        grace_end = time.monotonic() + _CANCEL_GRACE

        def has_stopped() -> bool:
            # An assignment can still be on its way, so this is repeated.
            if count := session.cancel_all(SHUTDOWN):
                _log.warning("Cancelled %d attempts, because the worker is shutting down.", count)
                abandon_pool_threads()
            return session.is_drained or self._stop_requests > 2 or time.monotonic() >= grace_end

        self._tick_until(session, has_stopped)
        if count := session.close():
            _log.warning("The worker has stopped with %d unconfirmed attempts. The cluster may run their tasks again.", count)

    def _tick_until(self, session: Session, condition: Callable[[], bool]) -> None:
        while not condition() and self._error is None:
            time.sleep(TICK)
            session.tick()

    @contextlib.contextmanager
    def _stopping_on_signals(self) -> Iterator[None]:
        process = os.getpid()
        is_main = threading.current_thread() is threading.main_thread()
        previous = {number: signal.getsignal(number) or signal.SIG_DFL for number in (signal.SIGTERM, signal.SIGINT) if is_main}

        def restore() -> None:
            for number, action in previous.items():
                signal.signal(number, action)

        def on_signal(number: int, _: FrameType | None) -> None:
            if os.getpid() == process:
                self._stop_requests += 1
            else:
                # A process that a handler has forked inherits this function, but must still react to Process.terminate.
                restore()
                signal.raise_signal(number)

        for number in previous:
            signal.signal(number, on_signal)
        try:
            yield
        finally:
            restore()
