"""Finds the code and the settings with which an application can change a value while it is read."""

import dataclasses
import inspect
import typing
from collections.abc import Iterator
from enum import Enum
from typing import Any

from ._hints import Member, hints_in
from ._models import is_model, validates_input

_LIBRARIES = ("builtins", "collections", "datetime", "decimal", "enum", "pathlib", "pydantic", "typing", "typing_extensions", "uuid")
_STRING_CHANGES = ("to_lower", "to_upper", "strip_whitespace")


def has_custom_constructor(kind: Any) -> bool:
    """Returns True if creating an instance runs the application's code, which may change any part of the value."""
    if issubclass(kind, Enum):
        return _overrides(kind, "_missing_")
    if is_model(kind):
        has_validators = bool(kind.__pydantic_decorators__.model_validators) or validates_input(kind)
        return has_validators or _overrides(kind, "__init__") or _overrides(kind, "model_post_init")
    if dataclasses.is_dataclass(kind):
        # The constructor that the decorator generates has no source file.
        source = getattr(getattr(inspect.getattr_static(kind, "__init__"), "__code__", None), "co_filename", "<")
        return hasattr(kind, "__post_init__") or not source.startswith("<") or _overrides(kind, "__new__")
    # A NamedTuple has a generated __new__ in the same class as its fields.
    return any(name in vars(base) and "_fields" not in vars(base) for base in _own_bases(kind) for name in ("__new__", "__init__"))


def has_custom_field(model: Any, field: Member) -> bool:
    """Returns True if a validator or a setting of a Pydantic model can change this field's value."""
    decorators = model.__pydantic_decorators__
    if field.is_custom or decorators.root_validators:
        return True
    validators = [*decorators.field_validators.values(), *decorators.validators.values()]
    if any({field.attribute, "*"} & set(one.info.fields) for one in validators):
        return True
    if any(model.model_config.get(f"str_{change}") for change in _STRING_CHANGES) and str in hints_in([field.hint]):
        return True
    return any(map(_changes_value, _markers_in(model.model_fields[field.attribute], [])))


def _own_bases(kind: type) -> list[type]:
    return [base for base in kind.__mro__ if base.__module__.partition(".")[0] not in _LIBRARIES]


def _overrides(kind: type, name: str) -> bool:
    # Pydantic adds a model_post_init of its own to a model with private attributes.
    methods = [vars(base)[name] for base in _own_bases(kind) if name in vars(base)]
    return any(not method.__module__.startswith("pydantic.") for method in methods)


def _changes_value(marker: Any) -> bool:
    if isinstance(marker, type) or typing.get_origin(marker) or type(marker).__name__ == "UuidVersion":
        return False
    return hasattr(marker, "__get_pydantic_core_schema__") or any(getattr(marker, change, False) for change in _STRING_CHANGES)


def _markers_in(part: Any, seen: list[Any]) -> Iterator[Any]:
    """Yields everything in a field's annotation, including what Annotated adds behind aliases, and in the records that Pydantic enters."""
    if any(part is one for one in seen):
        return
    seen.append(part)
    yield part
    inner = [*typing.get_args(part), *(getattr(part, name, None) for name in ("__value__", "__supertype__"))]
    if type(part).__name__ == "FieldInfo":
        inner += [part.annotation, *part.metadata]
    elif isinstance(part, type) and issubclass(part, dict | tuple):
        inner += typing.get_type_hints(part, include_extras=True).values()
    for one in inner:
        yield from _markers_in(one, seen)
