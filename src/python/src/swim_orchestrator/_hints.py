"""Inspects type hints, and describes the parameters of functions and the fields of records in one form."""

import dataclasses
import enum
import functools
import inspect
import sys
import types
import typing
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from pathlib import Path, PurePath
from typing import Any, NamedTuple
from uuid import UUID

from . import _models

# The types that are always stored as strings.
TEXT_TYPES = (bytes, bytearray, date, datetime, time, timedelta, UUID, Path, PurePath)

_SCALARS = (type(None), bool, int, float, str, Decimal, *TEXT_TYPES)
_SEQUENCES = (list, tuple, set, frozenset, Sequence)
_CONTAINER_MODULES = ("builtins", "collections", "collections.abc")
_HINTS_MAX = 1_000
_UNION: Any = typing.Union

# Pydantic's classes that only constrain another type.
_CONSTRAINED: dict[str, type] = {
    **dict.fromkeys(["AwareDatetime", "NaiveDatetime", "PastDatetime", "FutureDatetime"], datetime),
    **dict.fromkeys(["PastDate", "FutureDate"], date),
}


class Member(NamedTuple):
    """A parameter of a handler, or a field of a record.

    Attributes:
        name: The name under which it is stored.
        replaces_none: Whether it has a default other than None.
        aliases: The other names of a model's field.
        attribute: The name of a model's field in Python.
        is_init: False for a field that the constructor doesn't take.
        is_custom: Whether Pydantic converts it, so that its hint says nothing about its JSON.
    """

    name: str
    hint: Any
    has_default: bool
    replaces_none: bool = False
    aliases: tuple[str, ...] = ()
    attribute: str = ""
    is_init: bool = True
    is_custom: bool = False

    @classmethod
    def of(cls, parameter: inspect.Parameter, hint: Any) -> "Member":
        has_default = parameter.default is not parameter.empty
        return cls(parameter.name, hint, has_default, has_default and parameter.default is not None)

    @property
    def spellings(self) -> tuple[str, ...]:
        """The names that match this member in any letter case, so that order_id also receives orderId."""
        return _spellings_of(self.name, *self.aliases)

    @property
    def is_required(self) -> bool:
        return not self.has_default and type(None) not in alternatives_of(self.hint)

    def key_in(self, values: Mapping[str, object]) -> str | None:
        """Finds this member's key. A node searches in the same order for the argument of a limit."""
        if self.name in values:
            return self.name
        for spelling in self.spellings:
            if spelling in values:
                return spelling
            for key in values:
                if key.lower() == spelling.lower():
                    return key
        return None


@functools.lru_cache(maxsize=4096)
def _spellings_of(*names: str) -> tuple[str, ...]:
    return tuple(dict.fromkeys(one for name in names for one in (name, name.replace("_", "") or name)))


def resolve(annotation: object, namespace: dict[str, Any], owner: str) -> Any:
    """Evaluates an annotation. A missing one accepts any value. Raises TypeError with a message that names the owner."""
    if annotation is inspect.Parameter.empty:
        return Any
    try:
        return typing.get_type_hints(type("Holder", (), {"__annotations__": {"hint": annotation}}), namespace, {})["hint"]
    except (NameError, AttributeError, TypeError, SyntaxError) as error:
        raise _unresolved(owner, error) from None


def unwrap(hint: Any) -> Any:
    """Returns the type behind a NewType, a type alias, a type variable or a qualifier such as Annotated."""
    while True:
        if type(hint) is type:
            return _CONSTRAINED.get(hint.__name__, hint) if hint.__module__ == "pydantic.types" else hint
        if isinstance(hint, typing.NewType):
            hint = getattr(hint, "__supertype__", Any)
        elif isinstance(hint, typing.TypeVar):
            hint = hint.__bound__ or (_UNION[hint.__constraints__] if hint.__constraints__ else Any)
        elif type(alias := typing.get_origin(hint) or hint).__name__ == "TypeAliasType":
            # Pydantic's JsonValue is a union of everything.
            if alias.__name__ == "JsonValue" and alias.__module__ == "pydantic.types":
                return Any
            try:
                hint = _substitute(alias.__value__, dict(zip(alias.__type_params__, typing.get_args(hint), strict=False)))
            except NameError as error:
                raise _unresolved(alias.__name__, error) from None
        elif isinstance(hint, dataclasses.InitVar):
            hint = hint.type
        elif typing.get_origin(hint) in (typing.Annotated, typing.Required, typing.NotRequired, typing.Final):
            hint = typing.get_args(hint)[0]
        else:
            return type(None) if hint is None else hint


def alternatives_of(hint: Any) -> tuple[Any, ...]:
    """Returns the members of a union, or else the hint alone."""
    hint = unwrap(hint)
    return typing.get_args(hint) if typing.get_origin(hint) in (typing.Union, types.UnionType) else (hint,)


def name_of(hint: Any) -> str:
    """Returns a hint as it appears in error messages."""
    if hint is type(None):
        return "None"
    return hint.__name__ if isinstance(hint, type) else str(hint).replace("typing.", "")


def fields_of(hint: Any) -> tuple[Member, ...] | None:
    """Returns the fields of a record, which is a dataclass, TypedDict, NamedTuple or Pydantic model. Returns None for other types."""
    kind = typing.get_origin(hint) or hint
    fields = _fields_of(kind) if isinstance(kind, type) else None
    if not fields or kind is hint:
        return fields
    bindings = _bindings_of(hint)
    return tuple(field._replace(hint=_substitute(field.hint, bindings)) for field in fields)


@functools.lru_cache(maxsize=1024)
def model_fields_of(model: Any) -> tuple[Member, ...]:
    """Returns the fields of a Pydantic model. A RootModel, which is not a record, has one."""
    try:
        model.model_rebuild()
    except NameError as error:
        raise _unresolved(model.__name__, error) from None
    fields = []
    for name, field in model.model_fields.items():
        stored, *aliases = _models.names_of(model, name)
        parts = list(parts_of(field.annotation))
        is_custom = _models.has_model_serializer(model) or not all(map(_is_known, parts))
        # The usual serializer of a secret only reveals it.
        is_custom = is_custom or (_models.has_serializer(model, name) and not holds_secret(field.annotation))
        has_default = not field.is_required()
        replaces_none = has_default and field.default is not None
        fields.append(Member(stored, field.annotation, has_default, replaces_none, tuple(aliases), name, is_custom=is_custom))
    return tuple(fields)


def parts_of(hint: Any) -> Iterator[Any]:
    """Yields a hint and the hints inside it, such as those of a list's items. It doesn't enter records."""
    return _walk([hint], enters_records=False)


def hints_in(hints: Iterable[Any]) -> Iterator[Any]:
    """Yields these hints and all hints that they lead to. Raises TypeError if one can't be resolved."""
    return _walk(hints, enters_records=True)


def holds_secret(hint: Any) -> bool:
    """Returns True if a value can be a secret, or contain one outside of a record."""
    return any(_models.is_secret(typing.get_origin(part) or part) for part in parts_of(hint))


def _walk(hints: Iterable[Any], enters_records: bool) -> Iterator[Any]:
    seen: list[Any] = []
    pending = list(hints)
    while pending and len(seen) <= _HINTS_MAX:
        if (hint := unwrap(pending.pop())) in seen:
            continue
        seen.append(hint)
        yield hint
        if _models.is_root_model(hint):
            pending.append(hint.model_fields["root"].annotation)
        elif _is_record(typing.get_origin(hint) or hint):
            pending += [field.hint for field in fields_of(hint) or ()] if enters_records else []
        elif typing.get_origin(hint) is not typing.Literal:
            pending += typing.get_args(hint)


def _is_record(kind: Any) -> bool:
    if not isinstance(kind, type) or issubclass(kind, enum.Enum) or _models.is_root_model(kind):
        return False
    is_named_tuple = issubclass(kind, tuple) and hasattr(kind, "_fields")
    return is_named_tuple or dataclasses.is_dataclass(kind) or _models.is_model(kind) or hasattr(kind, "__required_keys__")


def _is_known(hint: Any) -> bool:
    kind = typing.get_origin(hint) or hint
    if not isinstance(kind, type) or kind in (Any, object, types.UnionType, _UNION, *_SCALARS):
        return True
    is_container = kind.__module__ in _CONTAINER_MODULES and issubclass(kind, Iterable)
    return is_container or issubclass(kind, enum.Enum) or _is_record(kind) or _models.is_secret(kind) or _models.is_model(kind)


@functools.lru_cache(maxsize=1024)
def _fields_of(kind: Any) -> tuple[Member, ...] | None:
    if not _is_record(kind):
        return None
    if _models.is_model(kind):
        return model_fields_of(kind)
    if issubclass(kind, dict) and not dataclasses.is_dataclass(kind):
        # With postponed annotations, a TypedDict itself doesn't know which keys are NotRequired.
        optional = getattr(kind, "__optional_keys__", ())
        return tuple(
            Member(name, _field_hint(kind, name, annotation), name in optional or "NotRequired[" in str(annotation))
            for name, annotation in _annotations_of(kind).items()
        )
    fields = {
        name: Member.of(parameter, _field_hint(kind, name, parameter.annotation))
        for name, parameter in signature_of(kind).parameters.items()
        if parameter.kind not in (parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD)
    }
    for field in dataclasses.fields(kind) if dataclasses.is_dataclass(kind) else ():
        if not field.init and field.name not in fields:
            fields[field.name] = Member(field.name, _field_hint(kind, field.name, field.type), True, is_init=False)
    return tuple(fields.values())


def member_names_in(hints: list[Any]) -> set[str] | None:
    """Returns the names of all JSON members that values with these hints can have, at any depth. Returns None if that is unknown."""
    names: set[str] = set()
    seen: list[Any] = []
    pending = list(hints)
    while pending:
        for hint in map(unwrap, alternatives_of(pending.pop())):
            origin = typing.get_origin(hint)
            if hint in seen or hint in _SCALARS or hint is Ellipsis or origin is typing.Literal or isinstance(hint, enum.EnumMeta):
                continue
            seen.append(hint)
            if len(seen) > _HINTS_MAX:
                return None
            if (fields := fields_of(hint)) is not None:
                if any(field.is_custom for field in fields) or _models.reads_other_members(hint) or _models.computed_names_of(hint):
                    return None
                names.update(name for field in fields for name in (field.name, *field.aliases))
                pending += [field.hint for field in fields]
            elif origin in _SEQUENCES and typing.get_args(hint):
                pending += typing.get_args(hint)
            else:
                return None
    return names


def signature_of(function: Any) -> inspect.Signature:
    """Returns a signature, even if an annotation names a type that isn't defined yet."""
    if sys.version_info >= (3, 14):
        import annotationlib

        return inspect.signature(function, annotation_format=annotationlib.Format.FORWARDREF)
    return inspect.signature(function)


def _annotations_of(kind: type) -> dict[str, Any]:
    if sys.version_info >= (3, 14):
        import annotationlib

        return annotationlib.get_annotations(kind, format=annotationlib.Format.FORWARDREF)
    return inspect.get_annotations(kind)


def _field_hint(kind: type, name: str, annotation: object) -> Any:
    # An inherited field's annotation refers to the names in its own module and class, and to that class's type variables.
    owner = next((base for base in kind.__mro__ if name in _annotations_of(base)), kind)
    namespace = {
        **{inner: value for inner, value in vars(owner).items() if isinstance(value, type)},
        **getattr(sys.modules.get(owner.__module__), "__dict__", {}),
        **{variable.__name__: variable for variable in getattr(owner, "__type_params__", ())},
        kind.__name__: kind,
    }
    return _inherit(resolve(annotation, namespace, f"{kind.__name__}.{name}"), kind, name)


def _inherit(hint: Any, kind: type, name: str) -> Any:
    """Expresses a field's hint in the type variables of a subclass, as in 'class Prices(Page[Decimal])'."""
    # A TypedDict copies the annotations of its bases, so they don't show which class has declared the field.
    if name in _annotations_of(kind) and not issubclass(kind, dict):
        return hint
    for base in vars(kind).get("__orig_bases__", kind.__bases__):
        origin = typing.get_origin(base) or base
        if any(name in _annotations_of(one) for one in getattr(origin, "__mro__", ())):
            return _substitute(_inherit(hint, origin, name), _bindings_of(base))
    return hint


def _bindings_of(hint: Any) -> dict[Any, Any]:
    return dict(zip(getattr(typing.get_origin(hint), "__parameters__", ()), typing.get_args(hint), strict=False))


def _substitute(hint: Any, bindings: dict[Any, Any]) -> Any:
    if isinstance(hint, typing.TypeVar):
        return bindings.get(hint, hint)
    if isinstance(hint, type):
        variables = getattr(hint, "__pydantic_generic_metadata__", {}).get("parameters", ())
    else:
        variables = getattr(hint, "__parameters__", ()) if typing.get_origin(hint) else ()
    generic: Any = hint
    return generic[tuple(bindings.get(variable, variable) for variable in variables)] if variables and bindings else hint


def _unresolved(owner: str, error: Exception) -> TypeError:
    return TypeError(
        f"A type hint of {owner} can't be resolved: {str(error).splitlines()[0]}. Hints decide how values are read, so import or "
        "define the type at the top level of the module, and not under TYPE_CHECKING."
    )
