"""Converts JSON strings and numbers into scalars, enums and literals."""

import base64
import contextlib
import re
from collections.abc import Callable
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum, Flag
from pathlib import Path, PurePath
from typing import Any
from uuid import UUID

from . import _models
from ._enums import is_stored_by_name, members_named, stored_form_of
from ._json_values import Ambiguous, expect, is_in_model, plain
from ._misfits import COERCED, note

_TIME_SPAN = re.compile(r"(-)?(?:(\d+)\.)?(\d+):(\d\d):(\d\d(?:\.\d+)?)")
_INTEGER_DIGITS_MAX = 4_300


def convert_scalar(value: object, kind: type) -> object:
    """Converts a value to one of SCALARS. Raises ValueError, TypeError or ArithmeticError."""
    accepted, read = SCALARS[kind]
    if type(value) is str and _is_coerced(value, kind):
        note(COERCED)
    try:
        return read(expect(value, *accepted))
    except (ValueError, TypeError):
        if not is_in_model.get() or kind not in (timedelta, bytes):
            raise
    # Pydantic writes the URL-safe alphabet of Base64, and its own formats of durations. Stored jobs have both.
    note(COERCED)
    return base64.b64decode(expect(value, str), b"-_", validate=True) if kind is bytes else _models.read_duration(plain(value))


def convert_literal(value: object, choices: tuple[Any, ...]) -> Any:
    for choice in choices:
        written = stored_form_of(choice) if isinstance(choice, Enum) else choice
        is_same_kind = type(written) is type(value) or (type(written) is int and type(value) is Decimal)
        if is_same_kind and written == value:
            return choice
    raise ValueError


def convert_enum(value: object, kind: type[Enum], path: str) -> Enum:
    found = members_named(kind, value) if isinstance(value, str) else set()
    if is_stored_by_name(kind):
        if type(value) in (int, Decimal):
            raise Ambiguous(
                f"{path} is a number, but {kind.__name__} counts from 1, whereas .NET counts from 0. "
                "Send the member's name, or declare an IntEnum with the sender's numbers, as in 'LOW = 0'"
            )
    else:
        member = None
        with contextlib.suppress(ValueError):
            member = kind(_read_integer(value) if isinstance(value, Decimal) and issubclass(kind, Flag) else plain(value))
        if member is not None and isinstance(value, bool) == isinstance(member.value, bool):
            if not found or member in found:
                return member
            if member.value == value:
                raise Ambiguous(f"{path} is the name of one member of {kind.__name__}, and the value of another")
    if len(found) != 1:
        raise ValueError
    return found.pop()


def _is_coerced(text: str, kind: type) -> bool:
    return kind in (int, float, Decimal) or (kind is datetime and ":" not in text)


def _read_integer(value: str | Decimal) -> int:
    number = Decimal(value)
    if number.adjusted() > _INTEGER_DIGITS_MAX or number != number.to_integral_value():
        raise ValueError
    return int(number)


def _read_time_span(text: str) -> timedelta:
    if not (match := _TIME_SPAN.fullmatch(text)):
        raise ValueError
    days, hours, minutes, seconds = (float(part or 0) for part in match.groups()[1:])
    return timedelta(days=days, hours=hours, minutes=minutes, seconds=seconds) * (-1 if match[1] else 1)


# For each type, the JSON types that it accepts and the conversion. Numbers can be strings, because NaN and extreme values are.
SCALARS: dict[type, tuple[tuple[type, ...], Callable[[Any], object]]] = {
    int: ((Decimal, str), _read_integer),
    float: ((int, Decimal, str), float),
    Decimal: ((int, str), Decimal),
    datetime: ((str,), datetime.fromisoformat),
    date: ((str,), date.fromisoformat),
    time: ((str,), time.fromisoformat),
    timedelta: ((str,), _read_time_span),
    UUID: ((str,), UUID),
    Path: ((str,), Path),
    PurePath: ((str,), PurePath),
    bytes: ((str,), lambda text: base64.b64decode(text, validate=True)),
    bytearray: ((str,), lambda text: bytearray(base64.b64decode(text, validate=True))),
}
