"""Inspects Pydantic 2 models and secrets, without depending on Pydantic.

A model's fields are stored like those of a dataclass, because Pydantic's own JSON is a form for display: it hides secrets, and its bytes
and durations differ from .NET's. Pydantic converts only what has a custom serializer, or a type that this package doesn't know.
"""

import importlib
import typing
from collections.abc import Iterator
from datetime import timedelta
from typing import Any

# What Pydantic writes in place of a secret.
HIDDEN_SECRET = "*" * 10

_SERIALIZERS = ("PlainSerializer", "WrapSerializer", "Json", "EncodedBytes", "EncodedStr")
_INPUT_VALIDATORS = ("BeforeValidator", "WrapValidator", "PlainValidator")


def is_model(kind: object) -> bool:
    return hasattr(kind, "__pydantic_root_model__")


def is_root_model(kind: object) -> bool:
    return bool(getattr(kind, "__pydantic_root_model__", False))


def is_secret(kind: object) -> bool:
    return isinstance(kind, type) and hasattr(kind, "get_secret_value")


def content_of_secret(hint: Any) -> Any:
    """Returns the hint of the value inside SecretStr, SecretBytes, Secret[T] or a subclass."""
    for one in (hint, *getattr(hint, "__orig_bases__", ())):
        if arguments := typing.get_args(one):
            return arguments[0]
    return Any


def keeps_unknown_members(kind: Any) -> bool:
    return is_model(kind) and kind.model_config.get("extra") == "allow"


def has_model_serializer(model: Any) -> bool:
    return bool(model.__pydantic_decorators__.model_serializers)


def has_serializer(model: Any, name: str) -> bool:
    """Returns True if the model defines how this field is stored."""
    decorators = model.__pydantic_decorators__.field_serializers.values()
    return any({name, "*"} & set(one.info.fields) for one in decorators) or _is_annotated(model, name, _SERIALIZERS)


def validates_field_input(model: Any, name: str) -> bool:
    """Returns True if a validator sees this field's input before Pydantic checks its type."""
    decorators = model.__pydantic_decorators__.field_validators.values()
    is_decorated = any(one.info.mode != "after" and {name, "*"} & set(one.info.fields) for one in decorators)
    return is_decorated or _is_annotated(model, name, _INPUT_VALIDATORS)


def validates_input(model: Any) -> bool:
    """Returns True if the model can take its fields from members with other names, or from a value that isn't an object."""
    if any(one.info.mode != "after" for one in model.__pydantic_decorators__.model_validators.values()):
        return True
    return any(not isinstance(alias, str) for field in model.model_fields.values() for alias in _aliases_of(field))


def reads_other_members(kind: Any) -> bool:
    """Returns True for a model that may use members which match none of its fields."""
    return keeps_unknown_members(kind) or (is_model(kind) and (validates_input(kind) or has_model_serializer(kind)))


def names_of(model: Any, name: str) -> list[str]:
    """Returns the name under which a field is stored, followed by the other names under which it is read."""
    field = model.model_fields[name]
    aliases = [alias for alias in _aliases_of(field) if isinstance(alias, str)]
    return list(dict.fromkeys([field.serialization_alias or name, *aliases, name]))


def input_name_of(model: Any, name: str) -> str:
    """Returns the name under which Pydantic's validation looks for a field."""
    aliases = _aliases_of(model.model_fields[name]) if model.model_config.get("validate_by_alias", True) else []
    return next((alias for alias in aliases if isinstance(alias, str)), name)


def computed_names_of(model: Any) -> dict[str, str]:
    """Returns the stored name of each computed field, with its attribute."""
    return {field.alias or name: name for name, field in model.model_computed_fields.items()} if is_model(model) else {}


def read_duration(value: object) -> object:
    """Reads a duration in ISO 8601 or in seconds."""
    return importlib.import_module("pydantic").TypeAdapter(timedelta).validate_python(value)


def reason_of(error: Any) -> str:
    """Returns the message of an error. That of a ValidationError would quote the input, which may be a secret."""
    if not hasattr(error, "error_count"):
        return str(error)
    return "; ".join(f"{'.'.join(map(str, one['loc']))}: {one['msg']}".removeprefix(": ") for one in error.errors())


def _aliases_of(field: Any) -> list[Any]:
    alias = field.validation_alias
    return [] if alias is None else list(getattr(alias, "choices", [alias]))


def _is_annotated(model: Any, name: str, markers: tuple[str, ...]) -> bool:
    field = model.model_fields[name]
    return any(type(one).__name__ in markers for one in (*field.metadata, *_arguments_in(field.annotation)))


def _arguments_in(hint: Any) -> Iterator[Any]:
    for argument in typing.get_args(hint):
        yield argument
        yield from _arguments_in(argument)
