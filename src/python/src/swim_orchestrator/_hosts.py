"""Adapts gRPC to gevent and to servers that fork, or rejects a setup in which it would hang."""

import functools
import importlib
import os
import sys
import traceback

from ._copies import shared

# Under gevent, each waiting call occupies a thread of the hub's pool. The pool has only 10 by default, and starts them on demand.
_GEVENT_THREADS_MAX = 1_000

# The entry with the ID of the process that has started gRPC's threads.
_OWNER = "grpc_process"


def is_forked() -> bool:
    """Returns True in a process that was forked after gRPC had started. Using gRPC there can hang or crash."""
    return shared.get(_OWNER) not in (None, os.getpid())


def uses_gevent() -> bool:
    """Returns True if gevent has replaced threads with greenlets."""
    monkey = sys.modules.get("gevent.monkey")
    return bool(monkey and monkey.is_module_patched("threading"))


def check_process() -> None:
    """Raises RuntimeError if this process can't use gRPC."""
    if is_forked():
        raise RuntimeError(
            "This process was forked after its parent had connected to Swim, which gRPC doesn't support. Make the first call after "
            "the fork, or use multiprocessing's 'spawn' or 'forkserver' method."
        )
    if _OWNER in shared:
        return
    if _is_gunicorn_master():
        raise RuntimeError(
            "Gunicorn's master process can't connect to Swim, because gRPC would then fail in the processes that it forks. "
            "Move this call to the post_worker_init hook, or start Gunicorn without --preload."
        )
    if (patcher := sys.modules.get("eventlet.patcher")) and patcher.is_monkey_patched("thread"):
        raise RuntimeError("gRPC doesn't support eventlet, which has patched this process. Use gevent or threads instead.")


def prepare_process() -> None:
    """Must be called before a channel is created. That can be long after the import, and so after a server has forked and patched."""
    shared[_OWNER] = os.getpid()
    if uses_gevent():
        _init_gevent()


@functools.cache
def _init_gevent() -> None:
    importlib.import_module("grpc.experimental.gevent").init_gevent()
    pool = sys.modules["gevent"].get_hub().threadpool
    pool.maxsize = max(pool.maxsize, _GEVENT_THREADS_MAX)


def _is_gunicorn_master() -> bool:
    # A forked process keeps the master's stack, and runs inside spawn_worker.
    callers = [frame.f_code.co_name for frame, _ in traceback.walk_stack(None) if frame.f_globals.get("__name__") == "gunicorn.arbiter"]
    return bool(callers) and not any(name.startswith("spawn_") for name in callers)
