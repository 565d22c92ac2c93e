"""Checks the arguments of the client's calls, which a type checker can't do for every caller."""

import difflib
from collections.abc import Collection, Mapping
from typing import Any


def check_text(value: object, name: str) -> str:
    """Rejects an empty string too, because the API reads it as "not set"."""
    if not isinstance(value, str):
        raise TypeError(f"{name} must be a string, not {type(value).__name__}.")
    if not value:
        raise ValueError(f"{name} can't be empty.")
    return value


def check_choice(value: object, name: str, choices: Collection[str]) -> str:
    if not isinstance(value, str) or value not in choices:
        raise ValueError(f"{name} is {value!r}, but must be one of {', '.join(choices)}.")
    return value


def given_options(options: Mapping[str, object], allowed: type) -> dict[str, Any]:
    """Rejects keyword arguments that the TypedDict doesn't have, and returns those that aren't None."""
    known = list(allowed.__annotations__)
    for name in options:
        if name not in known:
            similar = difflib.get_close_matches(name, known, 1)
            advice = f"Did you mean {similar[0]!r}?" if similar else f"The options are {', '.join(known)}."
            raise TypeError(f"There is no option {name!r}. {advice}")
    return {name: value for name, value in options.items() if value is not None}
