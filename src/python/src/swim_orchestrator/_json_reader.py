"""Converts JSON into the Python values that type hints describe."""

import base64
import dataclasses
import inspect
import json
import re
import typing
from collections import abc, deque
from collections.abc import Callable, Collection, Iterable, Sequence
from contextvars import ContextVar
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from pathlib import Path, PurePath
from typing import Any
from uuid import UUID

from ._hints import Member, alternatives_of, fields_of, name_of, unwrap

_TIME_SPAN = re.compile(r"(-)?(?:(\d+)\.)?(\d+):(\d\d):(\d\d(?:\.\d+)?)")
_INTEGER_DIGITS_MAX = 4_300

# True while reading what a document has passed on, which can be a large output of which the handler needs only a part.
reads_in_part = ContextVar("reads_in_part", default=False)


class Mismatch(ValueError):
    """A JSON value doesn't match its type hint. The message never quotes the value, which may be a secret."""


def parse_json(text: str) -> Any:
    """Parses JSON for `convert`. Fractions keep all of their digits until their type is known."""
    return json.loads(text, parse_float=Decimal)


def read_json(text: str, hint: Any, name: str) -> Any:
    """Deserializes JSON. Raises ValueError with a message that starts with the name."""
    return json.loads(text) if hint is Any else convert(parse_json(text), hint, name)


def convert(value: Any, hint: Any, path: str) -> Any:
    """Converts a result of `parse_json`. Raises Mismatch."""
    hint = unwrap(hint)
    if type(value) is hint and not isinstance(value, list | dict):
        return value
    if len(alternatives := alternatives_of(hint)) > 1:
        return _convert_union(value, alternatives, hint, path)
    try:
        return _convert(value, hint, path)
    except Mismatch:
        raise
    except (ValueError, TypeError, ArithmeticError) as error:
        # A record's own validation explains more than the name of its type does.
        reason = f": {error}" if isinstance(value, dict) and fields_of(hint) is not None else ""
        raise Mismatch(f"{path} is {_describe(value)}, which is not a valid {name_of(hint)}{reason}") from error


def convert_members(values: dict[str, Any], members: Iterable[Member], path_of: Callable[[str], str]) -> dict[str, Any]:
    """Converts the values of parameters or fields. An absent member is left to its default, or is None if it may be."""
    converted = {}
    for member in members:
        if (key := member.key_in(values)) is not None:
            converted[member.name] = convert(values[key], member.hint, path_of(member.name))
        elif member.is_required:
            raise Mismatch(f"{path_of(member.name)} is missing")
        elif not member.has_default:
            converted[member.name] = None
    return converted


def reject_renames(
    values: dict[str, Any], members: Sequence[Member], path_of: Callable[[str], str], computed: Collection[str] = ()
) -> None:
    """Raises Mismatch if nothing reads a stored member, while another that could hold its value gets none."""
    unfilled = [member for member in members if member.key_in(values) is None]
    unread = [key for key in _unread_in(values, members) if key not in computed] if unfilled else []
    if reads_in_part.get() and len(unread) > len(unfilled):
        return
    for key in unread:
        for member in unfilled:
            if _can_hold(member, values[key]):
                raise Mismatch(
                    f"nothing reads the stored member {key[:64]!r}, while {path_of(member.name)} gets no value. "
                    "If you renamed it, restore its name. If you removed it, keep it with a default value"
                )


def _unread_in(values: dict[str, Any], members: Iterable[Member]) -> list[str]:
    matched = {member.key_in(values) for member in members}
    return [key for key in values if key not in matched]


def _can_hold(member: Member, value: object) -> bool:
    if value is None and not member.replaces_none:
        return False
    try:
        convert(value, member.hint, member.name)
    except Mismatch:
        return False
    return True


def _convert(value: Any, hint: Any, path: str) -> Any:
    kind, parameters = typing.get_origin(hint) or hint, typing.get_args(hint)
    if kind is typing.Literal:
        return _convert_literal(value, parameters)
    if kind is Any or kind is object or not isinstance(kind, type):
        return _plain(value)
    if issubclass(kind, Enum):
        return _convert_enum(value, kind)
    if (fields := fields_of(kind)) is not None:
        return _convert_record(value, kind, fields, path)
    if kind in _SCALARS:
        accepted, read = _SCALARS[kind]
        return read(_expect(value, *accepted))
    if issubclass(kind, abc.Mapping):
        key_hint, item_hint = (*parameters, Any, Any)[:2]
        items = {convert(key, key_hint, f"a key of {path}"): convert(item, item_hint, f"{path}[{key!r}]")
                 for key, item in _expect(value, dict).items()}
        return items if inspect.isabstract(kind) or kind is dict else _filled(kind, items)
    if kind is tuple and parameters and parameters[-1] is not Ellipsis:
        pairs = zip(_expect(value, list), parameters, strict=True)
        return tuple(convert(item, item_hint, f"{path}[{index}]") for index, (item, item_hint) in enumerate(pairs))
    if kind in _COLLECTIONS:
        item_hint = parameters[0] if parameters else Any
        return _COLLECTIONS[kind](convert(item, item_hint, f"{path}[{index}]") for index, item in enumerate(_expect(value, list)))
    if isinstance(plain := _plain(value), kind):
        return plain
    if issubclass(kind, str | int | float) and kind not in (str, bool):
        return kind(convert(value, next(base for base in (str, int, float) if issubclass(kind, base)), path))
    raise TypeError


def _convert_union(value: Any, alternatives: tuple[Any, ...], hint: Any, path: str) -> Any:
    # A value stays as it is if it can, so that "7" remains a string in int | str.
    if type(value) in alternatives and not isinstance(value, list | dict):
        return value
    candidates = [alternative for alternative in alternatives if alternative is not type(None)]
    if len(candidates) == 1:
        return convert(value, candidates[0], path)
    if isinstance(value, dict):
        # A base class could read the value of its subclass, and would drop the rest.
        candidates.sort(key=lambda candidate: len(_unread_in(value, fields)) if (fields := fields_of(unwrap(candidate))) else 0)
    for candidate in candidates:
        try:
            return convert(value, candidate, path)
        except Mismatch:
            continue
    raise Mismatch(f"{path} is {_describe(value)}, which is not a valid {name_of(hint)}")


def _convert_literal(value: object, choices: tuple[Any, ...]) -> Any:
    for choice in choices:
        written = choice.value if isinstance(choice, Enum) else choice
        if type(written) is type(value) and written == value:
            return choice
    raise ValueError


def _convert_enum(value: object, kind: type[Enum]) -> Enum:
    try:
        return kind(_plain(value))
    except ValueError:
        # A .NET handler writes the name of the member, as in InTransit for IN_TRANSIT.
        for name, member in kind.__members__.items():
            if isinstance(value, str) and name.replace("_", "").lower() == value.replace("_", "").lower():
                return member
        raise


def _convert_record(value: Any, kind: Any, fields: tuple[Member, ...], path: str) -> Any:
    if hasattr(kind, "model_validate"):
        names = {field.key_in(_expect(value, dict)): field.name for field in fields}
        stored = {names.get(key, key): _plain(item) for key, item in value.items()}
        model = kind.model_validate(stored)
        _reject_renames_in_models(model, stored, path)
        return model
    converted = convert_members(_expect(value, dict), fields, lambda name: f"{path}.{name}")
    computed = [field.name for field in dataclasses.fields(kind) if not field.init] if dataclasses.is_dataclass(kind) else []
    reject_renames(value, fields, lambda name: f"{path}.{name}", computed)
    return kind(**converted)


def _reject_renames_in_models(read: Any, stored: Any, path: str) -> None:
    """Compares what Pydantic has read with the stored value, because Pydantic converts nested models by itself."""
    if isinstance(read, list | tuple) and isinstance(stored, list):
        for index, (item, stored_item) in enumerate(zip(read, stored, strict=False)):
            _reject_renames_in_models(item, stored_item, f"{path}[{index}]")
    elif isinstance(read, dict) and isinstance(stored, dict):
        for key in read.keys() & stored.keys():
            _reject_renames_in_models(read[key], stored[key], f"{path}[{key!r}]")
    elif hasattr(read, "model_fields_set") and isinstance(stored, dict) and read.model_extra is None:
        kind, unread, unfilled = type(read), dict(stored), []
        for name, field in kind.model_fields.items():
            if name not in read.model_fields_set:
                unfilled.append(Member(name, field.annotation, True, field.default is not None))
            elif (key := next((key for key in (field.validation_alias, name) if isinstance(key, str) and key in unread), None)) is not None:
                _reject_renames_in_models(getattr(read, name), unread.pop(key), f"{path}.{name}")
            else:
                # A validator or a choice of aliases has supplied the field, so any stored member may have been read.
                return
        computed = [field.alias or name for name, field in kind.model_computed_fields.items()]
        reject_renames(unread, unfilled, lambda name: f"{path}.{name}", computed)


def _filled(kind: Any, items: dict[Any, Any]) -> Any:
    mapping = kind()
    mapping.update(items)
    return mapping


def _expect(value: Any, *kinds: type) -> Any:
    if type(value) not in kinds:
        raise TypeError
    return value


def _plain(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: _plain(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_plain(item) for item in value]
    return float(value) if isinstance(value, Decimal) else value


def _describe(value: object) -> str:
    names = {type(None): "null", bool: "a boolean", str: "a string", list: "an array", dict: "an object"}
    return names.get(type(value), "a number")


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
_SCALARS: dict[type, tuple[tuple[type, ...], Callable[[Any], object]]] = {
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

_COLLECTIONS: dict[type, Callable[[Iterable[Any]], object]] = {
    list: list,
    tuple: tuple,
    set: set,
    frozenset: frozenset,
    deque: deque,
    abc.Iterable: list,
    abc.Collection: list,
    abc.Sequence: list,
    abc.MutableSequence: list,
    abc.Set: set,
    abc.MutableSet: set,
}
