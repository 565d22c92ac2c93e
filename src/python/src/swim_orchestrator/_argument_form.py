"""Describes to a node how a handler reads its arguments, so that calls which give it the same value share the key of a limit.

It rejects a type for which no description guarantees that. The format is in docs/reference/worker-protocol.md.
"""

import dataclasses
import functools
import inspect
import json
import typing
from collections import abc
from collections.abc import Callable, Collection
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from typing import Any, NamedTuple
from uuid import UUID

from ._custom_reading import has_custom_constructor, has_custom_field
from ._hints import Member, alternatives_of, fields_of, model_fields_of, name_of, unwrap
from ._json_writer import write_json
from ._models import content_of_secret, is_model, is_root_model, is_secret, keeps_unknown_members
from ._parameters import Parameters

_WHOLE_VALUE = "swim-value"
_DEPTH_MAX = 12

# A subclass comes before its base class.
_TYPES: dict[type, str] = {
    bool: "", int: "number", Decimal: "number", float: "double", UUID: "uuid", datetime: "datetime", date: "date", time: "time",
    timedelta: "duration", str: "", type(None): "",
}
_CONTAINER_MODULES = ("builtins", "collections", "collections.abc")

_Form = dict[str, Any]


class _Place(NamedTuple):
    """Where a value is: in which handler, under which names, and inside which types."""

    handler: str
    names: tuple[str, ...] = ()
    outer: tuple[Any, ...] = ()

    def member(self, name: str) -> "_Place":
        return self._replace(names=(*self.names, name))

    def unsupported(self, hint: Any, reason: str) -> TypeError:
        return TypeError(
            f"{self.handler}: a limit can't depend on {'.'.join(self.names)}, because its {name_of(hint)} {reason}, so equal values "
            "could get separate limits. Set concurrency_by, rate_by or fairness_by to a str, number, UUID or enum parameter instead."
        )


def describe_arguments(parameters: Parameters, sources: Collection[str]) -> str:
    """Returns the description for settings such as rate_by, as JSON. It is empty if none of them depends on an argument.

    Raises TypeError if equal values of an argument could get different keys.
    """
    names = {source.partition("|")[0] for source in sources if source and not source.lower().startswith("header:")}
    if not names:
        return ""

    def is_used(member: Member) -> bool:
        return "*" in names or member.spellings[0] in names

    members, declared = parameters._members, parameters._signature.parameters
    place = _Place(parameters._name)
    if (fields := parameters._record_fields) is not None:
        [record] = members
        form = _form_of(record.hint, place.member(record.name), is_used) | _default_of(lambda: declared[record.name].default)
        is_ambiguous = any(field.key_in(dict.fromkeys(record.spellings)) for field in fields)
        form["wrappers"] = [_WHOLE_VALUE] if is_ambiguous else [_WHOLE_VALUE, *record.spellings]
        return write_json(form, "The arguments of the limits")

    used = list(filter(is_used, members))
    form = {"members": [_member(one, functools.partial(getattr, declared[one.name], "default"), place) for one in used]}
    if parameters._rest and names - {one.spellings[0] for one in used}:
        form["others"] = _form_of(parameters._rest_hint, place.member(parameters._rest.name))
    if len(members) == 1 and not parameters._rest:
        form["members"][0]["names"].append(_WHOLE_VALUE)
    else:
        form["wrappers"] = [_WHOLE_VALUE]
    return write_json(form, "The arguments of the limits")


def _form_of(hint: Any, place: _Place, is_used: Callable[[Member], bool] = lambda _: True) -> _Form:
    hints = [unwrap(one) for one in alternatives_of(hint) if one is not type(None)] or [type(None)]
    if len(hints) > 1:
        # A union that accepts strings converts none of these types.
        if str in hints and all(one in (str, int, bool) for one in hints):
            return {}
        raise place.unsupported(hint, "is a union")
    [hint] = hints
    if hint in place.outer:
        raise place.unsupported(hint, "contains itself")
    if len(place.outer) == _DEPTH_MAX:
        raise place.unsupported(hint, "is nested too deeply")
    kind, arguments, place = typing.get_origin(hint) or hint, typing.get_args(hint), place._replace(outer=(*place.outer, hint))
    if kind is typing.Literal and isinstance(arguments[0], Enum) and len(set(map(type, arguments))) == 1:
        kind = type(arguments[0])
    if kind in (Any, object, typing.Literal):
        return {}
    if not isinstance(kind, type):
        raise place.unsupported(hint, "is not a known type")
    if is_secret(kind):
        return _form_of(content_of_secret(hint), place)
    if has_custom_constructor(kind):
        raise place.unsupported(hint, "has a validator or a constructor that can change its value")
    if issubclass(kind, Enum):
        values = {name: member.value for name, member in kind.__members__.items()}
        if not all(isinstance(value, str | int) for value in values.values()):
            raise place.unsupported(hint, "has values that are neither strings nor integers")
        return {"spellings": values | {str(value): value for value in values.values()}}
    if is_root_model(kind):
        [root] = model_fields_of(hint)
        _check_field(kind, root, place)
        return _form_of(root.hint, place)
    if (fields := fields_of(hint)) is not None:
        form: _Form = {"members": [_field(kind, field, place) for field in fields if is_used(field)]}
        return form | {"others": {}} if keeps_unknown_members(kind) else form
    for scalar, name in _TYPES.items():
        if issubclass(kind, scalar):
            return {"type": name} if name else {}
    if kind.__module__ not in _CONTAINER_MODULES or not issubclass(kind, abc.Iterable) or issubclass(kind, bytes | bytearray):
        raise place.unsupported(hint, "can be written in several ways")
    return _form_of_container(hint, kind, place)


def _form_of_container(hint: Any, kind: type, place: _Place) -> _Form:
    arguments = typing.get_args(hint)
    if issubclass(kind, abc.Mapping):
        key, item = (*arguments, Any, Any)[:2]
        if _form_of(key, place):
            raise place.unsupported(hint, "has keys that aren't plain strings")
        return {"others": _form_of(item, place)}
    first, *others = [_form_of(item, place) for item in arguments if item is not Ellipsis] or [{}]
    if any(other != first for other in others):
        raise place.unsupported(hint, "has items of different types")
    return {"type": "set" if issubclass(kind, abc.Set) else "list", "items": first}


def _check_field(model: Any, member: Member, place: _Place) -> None:
    if has_custom_field(model, member):
        raise place.unsupported(member.hint, "is converted by Pydantic or by a validator")


def _field(kind: Any, member: Member, place: _Place) -> _Form:
    if is_model(kind):
        _check_field(kind, member, place.member(member.name))
        return _member(member, functools.partial(kind.model_fields[member.attribute].get_default, call_default_factory=True), place)
    for field in dataclasses.fields(kind) if dataclasses.is_dataclass(kind) else ():
        if field.name == member.name and field.default_factory is not dataclasses.MISSING:
            return _member(member, field.default_factory, place)
        if field.name == member.name and not field.init:
            return _member(member, functools.partial(getattr, field, "default"), place)
    return _member(member, lambda: inspect.signature(kind).parameters[member.name].default, place)


def _member(member: Member, default: Callable[[], object], place: _Place) -> _Form:
    form = _form_of(member.hint, place.member(member.name)) | {"names": list(member.spellings)}
    return form | _default_of(default) if member.has_default else form


def _default_of(create: Callable[[], object]) -> _Form:
    """Describes a default, unless it can't be sent, as a sentinel can't, or differs between calls, as that of uuid4 does."""
    try:
        first, second = (write_json(create(), "The default") for _ in range(2))
    except Exception:
        return {}
    return {"default": json.loads(first, parse_float=Decimal)} if first == second else {}
