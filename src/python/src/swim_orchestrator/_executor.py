"""Provides the threads and the event loop on which handlers run."""

import asyncio
import concurrent.futures.thread
import contextlib
import contextvars
import queue
import sys
import threading
import traceback
from collections.abc import Callable

# The ticks for which the event loop can go without a turn, and after which a thread is tried again. Counting ticks instead of elapsed time
# keeps a process that was suspended from looking stalled.
_STALL_TICKS = 30

_FRAMES_SHOWN = 4


class Executor:
    """Runs handlers away from the threads that serve the connection, so that a handler can block.

    Unlike those of concurrent.futures, the threads are daemons. A handler that ignores its cancellation can't keep the process alive.
    """

    def __init__(self, loop: asyncio.AbstractEventLoop | None) -> None:
        self._loop = loop
        self.owns_loop = loop is None
        self._lock = threading.Lock()
        self._work: queue.SimpleQueue[Callable[[], None] | None] = queue.SimpleQueue()
        self._idle_threads = 0
        # The event loop is watched from its first use, because synchronous handlers don't depend on it.
        self._is_loop_used = False
        self._loop_thread = 0
        self._ticks_without_turn = 0
        self._ticks_until_threads = 0

    @property
    def is_stalled(self) -> bool:
        """Whether new work might not start, because the event loop is blocked or the system has no more threads."""
        return self._ticks_without_turn > _STALL_TICKS or self._ticks_until_threads > 0

    def tick(self) -> None:
        """Updates `is_stalled`."""
        with self._lock:
            self._ticks_until_threads = max(0, self._ticks_until_threads - 1)
            if self._loop and self._is_loop_used:
                self._ticks_without_turn += 1
                if self._ticks_without_turn == 1:
                    # A closed loop never has a turn again.
                    with contextlib.suppress(RuntimeError):
                        self._loop.call_soon_threadsafe(self._on_turn)

    def describe_stall(self) -> str:
        """Returns a sentence about the cause of `is_stalled`. It contains code, but no values."""
        if self._ticks_without_turn <= _STALL_TICKS or self._loop is None:
            return "The system can't start another thread. Use fewer slots, or raise the limit on threads."
        if not self._loop.is_running():
            return "Its event loop isn't running. Stop the worker before you stop the loop."
        task, frame = asyncio.current_task(self._loop), sys._current_frames().get(self._loop_thread)
        return (
            f"{task.get_name() if task else 'A callback'} is blocking its event loop. Use 'def' instead of 'async def' for a handler that "
            f"blocks, or call asyncio.to_thread.\n{''.join(traceback.format_stack(frame, _FRAMES_SHOWN)) if frame else ''}"
        ).rstrip()

    def in_thread(self, work: Callable[[], None]) -> None:
        """Starts work immediately. The node limits the number of tasks, and with it the number of threads."""
        with self._lock:
            has_idle_thread = self._idle_threads > 0
            self._idle_threads -= has_idle_thread
        if not has_idle_thread:
            self._start_thread("swim-handler", self._serve)
        self._work.put(work)

    def in_loop(self, work: Callable[[], object]) -> None:
        """Calls a function on the event loop. If the application hasn't supplied a loop, the first call starts one."""
        with self._lock:
            if self._loop is None:
                loop = asyncio.new_event_loop()
                try:
                    self._start_thread("swim-event-loop", lambda: _run_loop(loop))
                except RuntimeError:
                    loop.close()
                    raise
                self._loop = loop
            is_first, self._is_loop_used = not self._is_loop_used, True
        if is_first:
            self._loop.call_soon_threadsafe(self._on_turn)
        self._loop.call_soon_threadsafe(work)

    def close(self) -> None:
        """Lets the threads finish as soon as their handlers have."""
        self._work.put(None)
        if self.owns_loop and self._loop:
            self._loop.call_soon_threadsafe(self._loop.stop)

    def _on_turn(self) -> None:
        with self._lock:
            self._loop_thread, self._ticks_without_turn = threading.get_ident(), 0

    def _start_thread(self, name: str, work: Callable[[], None]) -> None:
        try:
            threading.Thread(target=work, name=name, daemon=True).start()
        except RuntimeError:
            self._ticks_until_threads = _STALL_TICKS
            raise

    def _serve(self) -> None:
        while work := self._work.get():
            # A context variable that one attempt sets must not leak into the next.
            contextvars.Context().run(work)
            del work
            with self._lock:
                self._idle_threads += 1
        self._work.put(None)


def abandon_pool_threads() -> None:
    """Lets the process exit although a cancelled handler has left a call in asyncio.to_thread or a ThreadPoolExecutor.

    Threads that handlers start are daemons too, but concurrent.futures waits for them anyway. It has no public way to prevent that.
    """
    threads = getattr(concurrent.futures.thread, "_threads_queues", {})
    for reference in threads.keyrefs() if hasattr(threads, "keyrefs") else ():
        if (thread := reference()) and thread.daemon:
            threads.pop(thread, None)


def _run_loop(loop: asyncio.AbstractEventLoop) -> None:
    asyncio.set_event_loop(loop)
    while True:
        # asyncio lets these escape from any task that a handler has started. The other handlers still need the loop.
        with contextlib.suppress(SystemExit, KeyboardInterrupt):
            loop.run_forever()
            break
    loop.close()
