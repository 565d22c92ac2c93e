"""Records how well a value fits a hint while it is converted on trial, so that the members of a union can be ranked."""

from contextvars import ContextVar
from typing import Any

from ._json_values import Convert

# The kinds of misfit, worst first: a stored member is unread, a string is read as another type than its form shows, a field gets no value.
_KINDS = UNREAD, COERCED, UNFILLED = ("unread", "coerced", "unfilled")

# During a trial, a list with an entry for each way in which the hint doesn't fit the value exactly.
_misfits: ContextVar[list[str] | None] = ContextVar("misfits", default=None)


def try_convert(value: Any, hint: Any, path: str, convert: Convert) -> tuple[Any, list[str]]:
    """Converts a value on trial, and returns its misfits too."""
    misfits: list[str] = []
    token = _misfits.set(misfits)
    try:
        return convert(value, hint, path), misfits
    finally:
        _misfits.reset(token)


def is_on_trial() -> bool:
    return _misfits.get() is not None


def note(*misfits: str) -> None:
    if (noted := _misfits.get()) is not None:
        noted += misfits


def rank_of(misfits: list[str]) -> list[int]:
    """Returns a sort key that puts the best fit first."""
    return [misfits.count(kind) for kind in _KINDS]
