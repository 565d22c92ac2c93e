"""Inspects type hints, and describes the parameters of functions and the fields of records in one form."""

import dataclasses
import enum
import functools
import inspect
import sys
import types
import typing
from collections.abc import Mapping, Sequence
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from typing import Any, NamedTuple
from uuid import UUID

_SCALARS = (type(None), bool, int, float, str, bytes, Decimal, date, datetime, time, timedelta, UUID)
_SEQUENCES = (list, tuple, set, frozenset, Sequence)
_HINTS_MAX = 1_000


class Member(NamedTuple):
    """A parameter of a handler, or a field of a record."""

    name: str
    hint: Any
    has_default: bool
    replaces_none: bool = False

    @classmethod
    def of(cls, parameter: inspect.Parameter, hint: Any) -> "Member":
        has_default = parameter.default is not parameter.empty
        return cls(parameter.name, hint, has_default, has_default and parameter.default is not None)

    @property
    def spellings(self) -> list[str]:
        """The names that match this member in any letter case, so that order_id also receives orderId."""
        return list(dict.fromkeys([self.name, self.name.replace("_", "") or self.name]))

    @property
    def is_required(self) -> bool:
        return not self.has_default and type(None) not in alternatives_of(self.hint)

    def key_in(self, values: Mapping[str, object]) -> str | None:
        """Finds this member's key. A node searches in the same order for the argument of a limit."""
        for spelling in self.spellings:
            if spelling in values:
                return spelling
            for key in values:
                if key.lower() == spelling.lower():
                    return key
        return None


def resolve(annotation: object, namespace: dict[str, Any]) -> Any:
    """Evaluates an annotation. One that is missing, or names a type that exists only for type checkers, accepts any value."""
    if annotation is inspect.Parameter.empty:
        return Any
    try:
        return typing.get_type_hints(types.SimpleNamespace(__annotations__={"hint": annotation}), namespace)["hint"]
    except (NameError, AttributeError, TypeError, SyntaxError):
        return Any


def unwrap(hint: Any) -> Any:
    """Returns the type behind a NewType, a type alias or a qualifier such as Annotated."""
    while True:
        if isinstance(hint, typing.NewType):
            hint = getattr(hint, "__supertype__", Any)
        elif type(hint).__name__ == "TypeAliasType":
            hint = hint.__value__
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
    return _fields_of(kind) if isinstance(kind, type) else None


@functools.lru_cache(maxsize=1024)
def _fields_of(kind: Any) -> tuple[Member, ...] | None:
    if hasattr(kind, "model_validate"):
        return tuple(Member(field.alias or name, Any, not field.is_required()) for name, field in kind.model_fields.items())
    if typing.is_typeddict(kind):
        # With postponed annotations, the class itself doesn't know which keys are NotRequired.
        return tuple(
            Member(name, _field_hint(kind, name, annotation), name in kind.__optional_keys__ or "NotRequired[" in str(annotation))
            for name, annotation in kind.__annotations__.items()
        )
    if dataclasses.is_dataclass(kind) or (issubclass(kind, tuple) and hasattr(kind, "_fields")):
        return tuple(
            Member.of(parameter, _field_hint(kind, name, parameter.annotation))
            for name, parameter in signature_of(kind).parameters.items()
            if parameter.kind not in (parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD)
        )
    return None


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
                names.update(field.name for field in fields)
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


def _field_hint(kind: type, name: str, annotation: object) -> Any:
    # An inherited field's annotation refers to the names in its own module.
    owner = next((base for base in kind.__mro__ if name in vars(base).get("__annotations__", ())), kind)
    return resolve(annotation, {**getattr(sys.modules.get(owner.__module__), "__dict__", {}), kind.__name__: kind})
