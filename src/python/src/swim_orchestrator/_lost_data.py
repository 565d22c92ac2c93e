"""Checks that a value would arrive as it is, by reading its JSON back with the receiver's type hint."""

import dataclasses
import math
import typing
from collections import deque
from collections.abc import KeysView, Mapping, Set, ValuesView
from decimal import Decimal
from typing import Any

from . import _models
from ._hints import alternatives_of, fields_of
from ._json_reader import read_json
from ._json_values import EXACT, Mismatch, is_plain
from ._json_writer import write_json

_SEQUENCES = (list, tuple, deque, range, KeysView, ValuesView)


class _Changed(Exception):
    """Says how a value would change. The message never quotes the value, which may be a secret."""

    path = ""


def reject_lost_data(value: object, hint: Any, path: str, may_have_more: bool = False) -> None:
    """Raises TypeError unless the receiver would get an equal value. With may_have_more, a dict can have members that a record ignores.

    Plain JSON values may also stand in for what the hint makes of them, such as a dict for a record, or a string for a date.
    """
    try:
        if _is_plain(value, hint):
            return
    except RecursionError:
        pass  # The writer explains this.
    try:
        received = read_json(write_json(value, path, set()), hint, path)
        if may_have_more and isinstance(value, Mapping):
            fields = [field for kind in alternatives_of(hint) for field in fields_of(kind) or ()]
            value = {key: value[key] for field in fields if (key := field.key_in(value)) is not None}
        _compare(value, received, may_have_more)
    except Mismatch as error:
        raise TypeError(f"{str(error).rstrip('.')}.") from None
    except _Changed as error:
        raise TypeError(f"{path}{error.path} {error}") from None


def _is_plain(value: Any, hint: Any) -> bool:
    """Returns True for the JSON values that certainly arrive as they are, which is much faster than reading them back."""
    kind = type(value)
    if hint is Any or hint is kind:
        return kind in EXACT or hint is int or hint is float or is_plain(value)
    origin, parameters = typing.get_origin(hint), typing.get_args(hint)
    if kind is list and origin is list and len(parameters) == 1:
        return is_plain(value) if parameters[0] is Any else all(_is_plain(item, parameters[0]) for item in value)
    if kind is dict and origin is dict and len(parameters) == 2 and parameters[0] is str:
        if parameters[1] is Any:
            return is_plain(value)
        return all(type(key) is str and _is_plain(item, parameters[1]) for key, item in value.items())
    alternatives = alternatives_of(hint)
    if len(alternatives) == 2 and alternatives[1] is type(None):
        return value is None or _is_plain(value, alternatives[0])
    return False


def _compare(sent: Any, received: Any, is_input: bool) -> None:
    """Raises _Changed. is_input is True inside a dict that stands in for a record, whose validation may normalize plain values."""
    kind = type(sent)
    if kind in EXACT or kind is int or kind is float:
        if not (kind is type(received) and sent == received) and not _stands_in(sent, received, is_input):
            raise _changed(sent, received)
    elif isinstance(sent, Mapping):
        _compare_mapping(sent, received, is_input)
    elif _models.is_secret(kind) and _models.is_secret(type(received)):
        _compare(sent.get_secret_value(), received.get_secret_value(), False)
    elif (attributes := _attributes_of(sent)) is not None:
        arrived = _attributes_of(received) or {}
        if _class_of(sent) is not _class_of(received):
            raise _changed(sent, received, [name for name in attributes if arrived and name not in arrived])
        for name, value in attributes.items():
            _compare_part(f".{name}", value, arrived.get(name), False)
    elif isinstance(sent, _SEQUENCES):
        _compare_sequence(sent, received.root if _models.is_root_model(type(received)) else received, is_input)
    elif hasattr(sent, "tolist") and not isinstance(sent, memoryview):
        _compare(sent.tolist(), received, is_input)
    elif not _is_equal(sent, received):
        raise _changed(sent, received)


def _compare_part(step: str, sent: object, received: object, is_input: bool) -> None:
    try:
        _compare(sent, received, is_input)
    except _Changed as error:
        error.path = step + error.path
        raise


def _compare_sequence(sent: Any, received: Any, is_input: bool) -> None:
    if not isinstance(received, (*_SEQUENCES, Set)) or len(sent) != len(received):
        if not is_input:
            raise _changed(sent, received)
    elif not isinstance(received, Set):
        for index, (item, arrived) in enumerate(zip(sent, received, strict=True)):
            _compare_part(f"[{index}]", item, arrived, is_input)


def _compare_mapping(sent: Mapping[Any, object], received: Any, is_input: bool) -> None:
    if _models.is_root_model(type(received)):
        received = received.root
    if not isinstance(received, Mapping):
        kind = type(received)
        fields = {field.key_in(sent): field for field in fields_of(kind) or ()} if all(isinstance(key, str) for key in sent) else {}
        for key, item in sent.items():
            if (field := fields.get(key)) is None:
                if not _models.reads_other_members(kind) and key not in _models.computed_names_of(kind):
                    raise _Changed(f"would be read as {kind.__name__}, and lose {key!r}. Declare that field, or remove it.")
            elif not field.is_custom and hasattr(received, field.attribute or field.name):
                _compare_part(f"[{key!r}]", item, getattr(received, field.attribute or field.name), True)
        return
    keys = list(received)
    for index, (key, item) in enumerate(sent.items()):
        if key in received:
            found = key
        elif type(key) is not str:
            raise _Changed(f"has a key of the type {type(key).__name__}, which would arrive as another key. Declare the type of its keys.")
        elif len(keys) == len(sent) and _stands_in(key, keys[index], False):
            found = keys[index]
        elif (found := next((one for one in keys if _folded(one) == _folded(key)), None)) is None:
            raise _Changed(f"would lose {key!r}. Declare that key, or remove it.")
        _compare_part(f"[{key!r}]", item, received[found], is_input)


def _stands_in(sent: Any, received: Any, is_input: bool) -> bool:
    """Returns True if a JSON scalar means what the hint has made of it."""
    if isinstance(sent, str) and isinstance(received, bytes | bytearray):
        return False
    if isinstance(sent, int | float) and type(received) is str:
        return False
    if is_input:
        return True
    if type(received) is str:
        return isinstance(sent, str) and sent == received
    if isinstance(sent, int | float) and type(received) in (int, float, Decimal):
        return _is_equal(sent, received) or (isinstance(sent, float) and type(received) is Decimal and Decimal(repr(sent)) == received)
    return type(sent) in (str, int, float) and received is not None


def _is_equal(sent: Any, received: Any) -> bool:
    if isinstance(sent, Decimal) and isinstance(received, float):
        return False
    if _is_nan(sent) or _is_nan(received):
        return _is_nan(sent) and _is_nan(received)
    # A class that only Pydantic converts might not define equality.
    kind: Any = type(sent)
    if kind is type(received) and kind.__eq__ is object.__eq__ and hasattr(sent, "__dict__"):
        return bool(vars(sent) == vars(received))
    return bool(sent == received)


def _is_nan(value: object) -> bool:
    return value.is_nan() if isinstance(value, Decimal) else isinstance(value, float) and math.isnan(value)


def _attributes_of(value: Any) -> dict[str, object] | None:
    kind = type(value)
    if _models.is_model(kind):
        # Private attributes aren't stored. Those with other types are helpers such as locks and caches, which are created again.
        private = {name: one for name, one in (value.__pydantic_private__ or {}).items() if isinstance(one, str | int | float | Decimal)}
        return {name: getattr(value, name) for name in kind.model_fields} | (value.model_extra or {}) | private
    if fields_of(kind) is None:
        return None
    names = [field.name for field in dataclasses.fields(kind)] if dataclasses.is_dataclass(kind) else kind._fields
    return {name: getattr(value, name, None) for name in names}


def _class_of(record: object) -> type:
    # Pydantic creates a class for Page[int], whose instances are equal to those of Page.
    return getattr(record, "__pydantic_generic_metadata__", {}).get("origin") or type(record)


def _folded(key: object) -> object:
    return key.replace("_", "").lower() if isinstance(key, str) else key


def _changed(sent: object, received: object, lost: list[str] | None = None) -> _Changed:
    own, other = type(sent).__name__, type(received).__name__
    if own == other:
        return _Changed("would arrive with another value. Check the type hint, and any validator or __post_init__ that changes it.")
    if lost:
        return _Changed(f"is a {own}, but would be read as {other}, and lose {', '.join(lost)}. Declare it as {other} | {own}.")
    return _Changed(f"has the type {own}, but would arrive as {other}. Declare its type, or convert it to plain JSON values.")
