"""Converts JSON into the Python values that type hints describe."""

import base64
import contextlib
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

from . import _models
from ._enums import is_stored_by_name, members_named, stored_form_of
from ._hints import Member, alternatives_of, fields_of, model_fields_of, name_of, unwrap
from ._json_writer import write_json

_TIME_SPAN = re.compile(r"(-)?(?:(\d+)\.)?(\d+):(\d\d):(\d\d(?:\.\d+)?)")
_INTEGER_DIGITS_MAX = 4_300

# True while reading what a document has passed on, which can be a large output of which the handler needs only a part.
reads_in_part = ContextVar("reads_in_part", default=False)

# While a member of a union is being tried, a list with an entry for each way in which it doesn't fit the value exactly.
_misfits: ContextVar[list[str] | None] = ContextVar("misfits", default=None)

# The kinds of misfit, worst first: a stored member is unread, a string is read as another type than its form shows, a field gets no value.
_MISFITS = _UNREAD, _COERCED, _UNFILLED = ("unread", "coerced", "unfilled")

# True while reading a field of a model, which can be stored in Pydantic's own format.
_is_in_model = ContextVar("is_in_model", default=False)


class Mismatch(ValueError):
    """A JSON value doesn't match its type hint. The message never quotes the value, which may be a secret."""


class _Ambiguous(Mismatch):
    """A JSON value has several meanings, so that nothing else may try to read it."""


def parse_json(text: str) -> Any:
    """Parses JSON for `convert`. Fractions keep all of their digits until their type is known."""
    return json.loads(text, parse_float=Decimal)


def read_json(text: str, hint: Any, name: str) -> Any:
    """Deserializes JSON. Raises ValueError with a message that starts with the name."""
    return json.loads(text, parse_float=_read_fraction) if hint is Any else convert(parse_json(text), hint, name)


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
        is_record = _models.is_model(hint) or (isinstance(value, dict) and fields_of(hint) is not None)
        reason = f": {_models.reason_of(error)}" if is_record else ""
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
    unfilled = [member for member in members if member.is_init and member.key_in(values) is None]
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
        _try(value, member.hint, member.name)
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
        return _convert_enum(value, kind, path)
    if kind in _SCALARS:
        accepted, read = _SCALARS[kind]
        if type(value) is str and _is_coerced(value, kind):
            _note(_COERCED)
        try:
            return read(_expect(value, *accepted))
        except (ValueError, TypeError):
            if not _is_in_model.get() or kind not in (timedelta, bytes):
                raise
            _note(_COERCED)
            return _models.read_own_format(_plain(value), kind)
    if _models.is_model(kind):
        return _convert_model(value, kind, path)
    if (fields := fields_of(hint)) is not None:
        return _convert_record(value, kind, fields, path)
    if _models.is_secret(kind):
        if value == _models.HIDDEN_SECRET:
            raise _Ambiguous(f"{path} holds the asterisks that Pydantic shows for a secret, instead of the secret")
        return typing.cast(Any, kind)(convert(value, _models.content_of_secret(hint), path))
    if issubclass(kind, abc.Mapping):
        key_hint, item_hint = (*parameters, Any, Any)[:2]
        items = {convert(key, key_hint, f"a key of {path}"): convert(item, item_hint, f"{path}[{key!r}]")
                 for key, item in _expect(value, dict).items()}
        if len(items) < len(value):
            raise Mismatch(f"{path} has two keys that are the same {name_of(key_hint)}")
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
    readings = []
    for candidate in candidates:
        if isinstance(value, dict) and _is_other_record(value, unwrap(candidate)):
            continue
        try:
            readings.append((*_try(value, candidate, path), candidate))
        except _Ambiguous:
            raise
        except Mismatch:
            continue
    if not readings:
        raise Mismatch(f"{path} is {_describe(value)}, which is not a valid {name_of(hint)}")
    readings.sort(key=lambda reading: [reading[1].count(misfit) for misfit in _MISFITS])
    best, misfits, chosen = readings[0]
    for other, other_misfits, rival in readings[1:]:
        if sorted(other_misfits) == sorted(misfits) and not _are_interchangeable(best, other):
            raise _Ambiguous(
                f"{path} can be read as both {name_of(chosen)} and {name_of(rival)}. "
                "Declare only one of them, or use records that have a Literal field with different values"
            )
    _note(*misfits)
    return best


def _is_other_record(values: dict[str, Any], hint: Any) -> bool:
    """Rules out a record by its tag or a missing field. Converting its other fields first would take exponential time in a tree."""
    fields, is_model = fields_of(hint), _models.is_model(hint)
    if not fields or (is_model and (_models.validates_input(hint) or _models.has_model_serializer(hint))):
        return False
    for field in fields:
        if (key := field.key_in(values)) is None:
            if field.is_required:
                return True
        elif typing.get_origin(tag := unwrap(field.hint)) is typing.Literal:
            if field.is_custom or (is_model and _models.validates_field_input(hint, field.attribute)):
                continue
            try:
                _convert_literal(values[key], typing.get_args(tag))
            except ValueError:
                return True
    return False


def _try(value: Any, hint: Any, path: str) -> tuple[Any, list[str]]:
    """Converts a value on trial, and returns its misfits too."""
    misfits: list[str] = []
    token = _misfits.set(misfits)
    try:
        return convert(value, hint, path), misfits
    finally:
        _misfits.reset(token)


def _note(*misfits: str) -> None:
    if (noted := _misfits.get()) is not None:
        noted += misfits


def _note_members(values: dict[str, Any], fields: Sequence[Member], computed: Collection[str] = ()) -> None:
    if _misfits.get() is not None:
        _note(*(_UNREAD for key in _unread_in(values, fields) if key not in computed))
        _note(*(_UNFILLED for field in fields if field.key_in(values) is None))


def _is_coerced(text: str, kind: type) -> bool:
    return kind in (int, float, Decimal) or (kind is datetime and ":" not in text)


def _are_interchangeable(first: object, second: object) -> bool:
    if type(first) in (list, tuple) and type(second) in (list, tuple):
        return list(typing.cast(Any, first)) == list(typing.cast(Any, second))
    is_number = type(first) in (int, float, Decimal) and type(second) in (int, float, Decimal)
    return (is_number or type(first) is type(second)) and first == second


def _convert_literal(value: object, choices: tuple[Any, ...]) -> Any:
    for choice in choices:
        written = stored_form_of(choice) if isinstance(choice, Enum) else choice
        if type(written) is type(value) and written == value:
            return choice
    raise ValueError


def _convert_enum(value: object, kind: type[Enum], path: str) -> Enum:
    found = members_named(kind, value) if isinstance(value, str) else set()
    if is_stored_by_name(kind):
        if type(value) in (int, Decimal):
            raise _Ambiguous(
                f"{path} is a number, but {kind.__name__} counts from 1, whereas .NET counts from 0. "
                "Send the member's name, or declare an IntEnum with the sender's numbers instead of auto()"
            )
    else:
        member = None
        with contextlib.suppress(ValueError):
            member = kind(_plain(value))
        if member is not None and isinstance(value, bool) == isinstance(member.value, bool):
            if not found or member in found:
                return member
            if member.value == value:
                raise _Ambiguous(f"{path} is the name of one member of {kind.__name__}, and the value of another")
    if len(found) != 1:
        raise ValueError
    return found.pop()


def _convert_record(value: Any, kind: Any, fields: tuple[Member, ...], path: str) -> Any:
    converted = convert_members(_expect(value, dict), [field for field in fields if field.is_init], lambda name: f"{path}.{name}")
    reject_renames(value, fields, lambda name: f"{path}.{name}")
    _note_members(value, fields)
    record = kind(**converted)
    for field in fields:
        if not field.is_init and (key := field.key_in(value)) is not None and not _has_computed(record, field.name, value[key]):
            object.__setattr__(record, field.name, convert(value[key], field.hint, f"{path}.{field.name}"))
    return record


def _has_computed(record: object, name: str, stored: object) -> bool:
    """Returns True if the constructor has given a field its stored value, which may have a type that the field's hint doesn't name."""
    try:
        return bool(parse_json(write_json(getattr(record, name), name, set())) == stored)
    except (AttributeError, TypeError):
        return False


def _convert_model(value: Any, model: Any, path: str) -> Any:
    """Converts the fields as those of a dataclass, and then lets Pydantic validate them."""
    fields = model_fields_of(model)
    if _models.is_root_model(model):
        return model.model_validate(_convert_field(value, model, fields[0], path))
    if _models.has_model_serializer(model) or (not isinstance(value, dict) and _models.validates_input(model)):
        return model.model_validate(_plain(value))

    computed = _models.computed_names_of(model)
    keys = {field.attribute: key for field in fields if (key := field.key_in(_expect(value, dict))) is not None}
    unread = {key: _plain(item) for key, item in _expect(value, dict).items() if key not in keys.values() and key not in computed}
    inputs = dict(unread)
    for field in fields:
        name = _models.input_name_of(model, field.attribute)
        if field.attribute in keys:
            inputs[name] = _convert_field(value[keys[field.attribute]], model, field, f"{path}.{field.name}")
        elif not (field.has_default or field.is_required or _models.validates_input(model)):
            inputs[name] = None
    try:
        record = model.model_validate(inputs)
    except (ValueError, TypeError, AttributeError):
        # A validator that parses its input may accept only the stored form.
        stored = {_models.input_name_of(model, name): _plain(value[key])
                  for name, key in keys.items() if _models.validates_field_input(model, name)}
        if not stored:
            raise
        record = model.model_validate(inputs | stored)

    # A validator or an AliasPath may have read any stored member.
    was_reshaped = unread and _models.validates_input(model) and record.model_fields_set - keys.keys()
    if unread and not was_reshaped and record.model_extra is None:
        reject_renames(value, fields, lambda name: f"{path}.{name}", computed)
    _note_members(value, fields, computed if record.model_extra is None and not was_reshaped else value)
    return record


def _convert_field(value: Any, model: Any, field: Member, path: str) -> Any:
    if field.is_custom:
        return _plain(value)
    token = _is_in_model.set(True)
    try:
        return convert(value, field.hint, path)
    except Mismatch as error:
        if isinstance(error, _Ambiguous) or not (_models.validates_field_input(model, field.attribute) or _models.validates_input(model)):
            raise
        return _plain(value)
    finally:
        _is_in_model.reset(token)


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
    return _read_fraction(str(value)) if isinstance(value, Decimal) else value


def _read_fraction(text: str) -> float | Decimal:
    """Reads a number that has no hint. It is a float, unless that would lose digits."""
    number = float(text)
    return number if len(text) <= 15 or repr(number) == text or Decimal(repr(number)) == Decimal(text) else Decimal(text)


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
