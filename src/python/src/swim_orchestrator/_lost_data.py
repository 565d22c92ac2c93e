"""Finds the data that a value would lose if it were stored, and read again with its type hint."""

import typing
from collections.abc import Collection, Mapping
from typing import Any

from ._hints import alternatives_of, fields_of, unwrap

# A value that contains itself is rejected when it is serialized.
_DEPTH_MAX = 64


def reject_lost_data(value: object, hint: Any, path: str, depth: int = 0) -> None:
    """Raises TypeError if a record stands in for its base class, which lacks some of its fields."""
    if hint is Any or value is None or isinstance(value, str | bytes | int | float) or depth > _DEPTH_MAX:
        return
    hints = [unwrap(alternative) for alternative in alternatives_of(hint)]
    exact = [one for one in hints if (typing.get_origin(one) or one) is type(value)]
    for one in exact or hints:
        kind, parameters = typing.get_origin(one) or one, typing.get_args(one)
        if typing.is_typeddict(kind) and isinstance(value, Mapping):
            parts = [(value.get(name), part, f".{name}") for name, part in _hints_of(kind).items()]
        elif not _is_instance(value, kind):
            continue
        elif fields_of(kind) is not None:
            declared = _hints_of(kind)
            if lost := [name for name in _hints_of(type(value)) if name not in declared]:
                own = type(value).__name__
                raise TypeError(
                    f"{path} is a {own}, but would be read as {kind.__name__}, and lose {', '.join(lost)}. "
                    f"Declare it as {kind.__name__} | {own}."
                )
            parts = [(getattr(value, name, None), part, f".{name}") for name, part in declared.items()]
        elif parameters and isinstance(value, Mapping):
            parts = [(item, parameters[-1], f"[{key!r}]") for key, item in value.items()]
        elif parameters and isinstance(value, Collection):
            is_fixed = kind is tuple and parameters[-1] is not Ellipsis and len(parameters) == len(value)
            parts = [(item, parameters[index if is_fixed else 0], f"[{index}]") for index, item in enumerate(value)]
        else:
            return
        for part, part_hint, step in parts:
            reject_lost_data(part, part_hint, path + step, depth + 1)
        return


def _is_instance(value: object, kind: Any) -> bool:
    try:
        return isinstance(value, kind)
    except TypeError:
        return False


def _hints_of(record: Any) -> dict[str, Any]:
    if hasattr(record, "model_validate"):
        return {name: field.annotation for name, field in record.model_fields.items()}
    return {field.name: field.hint for field in fields_of(record) or ()}
