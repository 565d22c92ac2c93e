"""Parses JSON into the values that the readers convert, and defines the readers' errors."""

import json
from collections.abc import Callable, Iterable
from contextvars import ContextVar
from decimal import Decimal
from typing import Any, TypeAlias

from ._unset_fields import UNSET_MEMBER, take_unset

# Converts a parsed value, given its hint and its path. The readers of unions and records call it for their parts.
Convert: TypeAlias = Callable[[Any, Any, str], Any]

# True while reading a field of a model, which can be stored in Pydantic's own format.
is_in_model = ContextVar("is_in_model", default=False)

# With options, json.loads would create a decoder for each call.
_DECODER = json.JSONDecoder(parse_float=Decimal)
_DECODER_WITH_UNSET = json.JSONDecoder(parse_float=Decimal, object_hook=take_unset)

# The types whose values are the same in Python and in JSON, and those whose parsed values are final.
EXACT = frozenset([str, bool, type(None)])
_FINAL = EXACT | {int}


class Mismatch(ValueError):
    """A JSON value doesn't match its type hint. The message never quotes the value, which may be a secret."""


class Ambiguous(Mismatch):
    """A JSON value has several meanings, so that nothing else may try to read it."""


def parse_json(text: str) -> Any:
    """Parses JSON for `convert`. Fractions keep all of their digits until their type is known."""
    return (_DECODER_WITH_UNSET if UNSET_MEMBER in text else _DECODER).decode(text)


def expect(value: Any, *kinds: type) -> Any:
    """Returns the value, or raises TypeError if it has none of these JSON types."""
    if _json_type_of(value) not in kinds:
        raise TypeError
    return value


def plain(value: Any) -> Any:
    """Converts a value that has no hint."""
    if isinstance(value, Decimal):
        return read_fraction(str(value))
    if isinstance(value, dict):
        members = dict(value)
        for key, item in value.items():
            if type(item) not in _FINAL:
                members[key] = plain(item)
        return members
    return [item if type(item) in _FINAL else plain(item) for item in value] if isinstance(value, list) else value


def is_plain(value: Any, levels: int = 32) -> bool:
    """Returns True if the json module writes a value correctly, and `plain` restores it. Looks only this many levels deep."""
    if type(value) is dict:
        for key in value:
            if type(key) is not str:
                return False
        items: Iterable[Any] = value.values()
    else:
        items = value if type(value) is list else [value]
    # A call or a generator for each item would cost more than serializing it.
    for item in items:
        kind = type(item)
        if kind is int or kind is float:
            # Extreme numbers are stored as strings.
            if not (1e-280 < abs(item) < 1e300 or item == 0):
                return False
        elif kind not in EXACT and not ((kind is dict or kind is list) and levels > 0 and is_plain(item, levels - 1)):
            return False
    return True


def read_fraction(text: str) -> float | Decimal:
    """Reads a number that has no hint. It is a float, unless that would lose digits."""
    number = float(text)
    return number if len(text) <= 15 or repr(number) == text or Decimal(repr(number)) == Decimal(text) else Decimal(text)


def describe(value: object) -> str:
    """Names the JSON type of a value for an error message."""
    names = {type(None): "null", bool: "a boolean", str: "a string", list: "an array", dict: "an object"}
    return names.get(_json_type_of(value), "a number")


def _json_type_of(value: object) -> type:
    if isinstance(value, dict):
        return dict
    return type(value)
