"""Converts JSON into the Python values that type hints describe. It reads collections, and passes other types to their own readers."""

import inspect
import json
import typing
from collections import abc, deque
from collections.abc import Callable, Iterable
from enum import Enum
from typing import Any

from . import _models
from ._hints import alternatives_of, fields_of, name_of, unwrap
from ._json_values import Ambiguous, Mismatch, describe, expect, parse_json, plain, read_fraction
from ._record_reader import convert_model, convert_record
from ._scalar_reader import SCALARS, convert_enum, convert_literal, convert_scalar
from ._union_reader import convert_union


def read_json(text: str, hint: Any, name: str) -> Any:
    """Deserializes JSON. Raises ValueError with a message that starts with the name."""
    return json.loads(text, parse_float=read_fraction) if hint is Any else convert(parse_json(text), hint, name)


def convert(value: Any, hint: Any, path: str) -> Any:
    """Converts a result of `parse_json`. Raises Mismatch."""
    hint = unwrap(hint)
    if type(value) is hint and not isinstance(value, list | dict):
        return value
    if len(alternatives := alternatives_of(hint)) > 1:
        return convert_union(value, alternatives, hint, path, convert)
    try:
        return _convert(value, hint, path)
    except Mismatch:
        raise
    except (ValueError, TypeError, ArithmeticError) as error:
        # A record's own validation explains more than the name of its type does.
        is_record = _models.is_model(hint) or (isinstance(value, dict) and fields_of(hint) is not None)
        reason = f": {_models.reason_of(error)}" if is_record else ""
        raise Mismatch(f"{path} is {describe(value)}, which is not a valid {name_of(hint)}{reason}") from error


def _convert(value: Any, hint: Any, path: str) -> Any:
    kind, parameters = typing.get_origin(hint) or hint, typing.get_args(hint)
    if kind is typing.Literal:
        return convert_literal(value, parameters)
    if kind is Any or kind is object or not isinstance(kind, type):
        return plain(value)
    if (kind is list or kind is dict) and _are_plain([value], hint):
        return plain(value)
    if issubclass(kind, Enum):
        return convert_enum(value, kind, path)
    if kind in SCALARS:
        return convert_scalar(value, kind)
    if _models.is_model(kind):
        return convert_model(value, kind, path, convert)
    if (fields := fields_of(hint)) is not None:
        return convert_record(value, kind, fields, path, convert)
    if _models.is_secret(kind):
        if value == _models.HIDDEN_SECRET:
            raise Ambiguous(f"{path} holds the asterisks that Pydantic shows for a secret, instead of the secret")
        return typing.cast(Any, kind)(convert(value, _models.content_of_secret(hint), path))
    if issubclass(kind, abc.Mapping):
        key_hint, item_hint = (*parameters, Any, Any)[:2]
        items = {convert(key, key_hint, f"a key of {path}"): convert(item, item_hint, f"{path}[{key!r}]")
                 for key, item in expect(value, dict).items()}
        if len(items) < len(value):
            raise Mismatch(f"{path} has two keys that are the same {name_of(key_hint)}")
        return items if inspect.isabstract(kind) or kind is dict else _filled(kind, items)
    if kind is tuple and parameters and parameters[-1] is not Ellipsis:
        pairs = zip(expect(value, list), parameters, strict=True)
        return tuple(convert(item, item_hint, f"{path}[{index}]") for index, (item, item_hint) in enumerate(pairs))
    if kind in _COLLECTIONS:
        item_hint = parameters[0] if parameters else Any
        return _COLLECTIONS[kind](convert(item, item_hint, f"{path}[{index}]") for index, item in enumerate(expect(value, list)))
    if isinstance(unhinted := plain(value), kind):
        return unhinted
    if issubclass(kind, str | int | float) and kind not in (str, bool):
        return kind(convert(value, next(base for base in (str, int, float) if issubclass(kind, base)), path))
    raise TypeError


def _are_plain(values: list[Any], hint: Any) -> bool:
    """Returns True if the hint converts these values just as `plain` does, which is much faster than converting each item."""
    if not values or (hint := unwrap(hint)) is Any:
        return True
    kind, parameters = typing.get_origin(hint) or hint, typing.get_args(hint)
    if kind not in (str, int, bool, list, dict) or set(map(type, values)) != {kind}:
        return False
    if kind is dict:
        key_hint, item_hint = (*parameters, Any, Any)[:2]
        return key_hint in (str, Any) and (item_hint is Any or _are_plain([item for one in values for item in one.values()], item_hint))
    return not parameters or _are_plain([item for one in values for item in one], parameters[0])


def _filled(kind: Any, items: dict[Any, Any]) -> Any:
    mapping = kind()
    mapping.update(items)
    return mapping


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
