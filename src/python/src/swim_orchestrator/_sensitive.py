"""Keeps sensitive values out of the application's log. The node masks everything that it stores, so this module recognizes no values."""

import traceback

HEADER = "swim-sensitive"

# Without this entry in a handler's declaration, the node holds back progress messages and logs, which may quote a value of the result.
UNMARKED_RESULT = "swim-unmarked-result"

_CAUSES_MAX = 8


def describe_without_values(error: BaseException) -> str:
    """Returns the types and stack frames of an exception and its causes. Messages and notes are left out, because they can quote values."""
    parts: list[str] = []
    cause: BaseException | None = error
    while cause is not None and len(parts) < _CAUSES_MAX:
        parts.append(f"{type(cause).__name__}\n{''.join(traceback.format_tb(cause.__traceback__))}")
        cause = cause.__cause__ or (None if cause.__suppress_context__ else cause.__context__)
    return "The message is withheld because it may contain a sensitive value.\n" + "Caused by: ".join(parts).rstrip()
