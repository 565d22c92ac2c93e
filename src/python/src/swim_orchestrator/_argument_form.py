"""Describes to a node how a handler reads its arguments, so that calls which give it the same value share the key of a limit.

The format is in docs/reference/worker-protocol.md.
"""

import dataclasses
import functools
import inspect
import json
import typing
from collections import abc
from collections.abc import Callable, Collection, Sequence
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from typing import Any
from uuid import UUID

from ._hints import Member, alternatives_of, fields_of, model_fields_of, unwrap
from ._json_writer import write_json
from ._models import content_of_secret, is_model, is_root_model, is_secret, keeps_unknown_members
from ._parameters import Parameters

_WHOLE_VALUE = "swim-value"
_DEPTH_MAX = 6

# A subclass comes before its base class.
_TYPES: dict[type, str] = {
    bool: "", int: "number", Decimal: "number", float: "double", UUID: "uuid", datetime: "instant", date: "date", time: "duration",
    timedelta: "duration", str: "", bytes: "", bytearray: "",
}

_Form = dict[str, Any]


def describe_arguments(parameters: Parameters, sources: Collection[str]) -> str:
    """Returns the description for settings such as rate_by, as JSON. It is empty if none of them depends on an argument."""
    names = {source.partition("|")[0] for source in sources if source and not source.lower().startswith("header:")}
    if not names:
        return ""

    def is_used(member: Member) -> bool:
        return "*" in names or member.spellings[0] in names

    members, declared = parameters._members, parameters._signature.parameters
    if (fields := parameters._record_fields) is not None:
        [record] = members
        form = _form_of(record.hint, (), is_used) | _default_of(lambda: declared[record.name].default)
        is_ambiguous = any(field.key_in(dict.fromkeys(record.spellings)) for field in fields)
        form["wrappers"] = [_WHOLE_VALUE] if is_ambiguous else [_WHOLE_VALUE, *record.spellings]
        return write_json(form, "The arguments of the limits")

    used = filter(is_used, members)
    form = {"members": [_member(one, one.hint, functools.partial(getattr, declared[one.name], "default"), ()) for one in used]}
    if parameters._rest:
        form["others"] = _form_of(parameters._rest_hint, ())
    if len(members) == 1 and not parameters._rest:
        form["members"][0]["names"].append(_WHOLE_VALUE)
    else:
        form["wrappers"] = [_WHOLE_VALUE]
    return write_json(form, "The arguments of the limits")


def _form_of(hint: Any, outer: Sequence[Any], is_used: Callable[[Member], bool] = lambda _: True) -> _Form:
    """Describes a type inside the outer types. A type that contains itself is described only once."""
    hints = [unwrap(one) for one in alternatives_of(hint) if one is not type(None)]
    if len(hints) != 1 or hints[0] in outer or len(outer) == _DEPTH_MAX:
        return {}
    [hint] = hints
    kind, arguments, outer = typing.get_origin(hint) or hint, typing.get_args(hint), (*outer, hint)
    if kind is typing.Literal and arguments and isinstance(arguments[0], Enum):
        kind = type(arguments[0])
    if not isinstance(kind, type):
        return {}
    if is_root_model(kind):
        return _form_of(model_fields_of(hint)[0].hint, outer)
    if is_secret(kind):
        return _form_of(content_of_secret(hint), outer)
    if issubclass(kind, Enum):
        values = {name: member.value for name, member in kind.__members__.items()}
        return {"spellings": values | {str(value): value for value in values.values()}}
    if (fields := fields_of(hint)) is not None:
        form: _Form = {"members": [_field(kind, field, outer) for field in fields if is_used(field)]}
        return form | {"others": {}} if keeps_unknown_members(kind) else form
    for scalar, name in _TYPES.items():
        if issubclass(kind, scalar):
            return {"type": name} if name else {}
    if issubclass(kind, abc.Mapping):
        return {"others": _form_of(arguments[1], outer)} if len(arguments) == 2 else {}
    if issubclass(kind, abc.Iterable):
        item = arguments[0] if arguments and all(one in (arguments[0], Ellipsis) for one in arguments) else Any
        return {"type": "set" if issubclass(kind, abc.Set) else "list", "items": _form_of(item, outer)}
    return {}


def _field(kind: Any, member: Member, outer: Sequence[Any]) -> _Form:
    if is_model(kind):
        default = functools.partial(kind.model_fields[member.attribute].get_default, call_default_factory=True)
        return _member(member, member.hint, default, outer)
    for field in dataclasses.fields(kind) if dataclasses.is_dataclass(kind) else ():
        if field.name == member.name and field.default_factory is not dataclasses.MISSING:
            return _member(member, member.hint, field.default_factory, outer)
        if field.name == member.name and not field.init:
            return _member(member, member.hint, functools.partial(getattr, field, "default"), outer)
    return _member(member, member.hint, lambda: inspect.signature(kind).parameters[member.name].default, outer)


def _member(member: Member, hint: Any, default: Callable[[], object], outer: Sequence[Any]) -> _Form:
    return _form_of(hint, outer) | {"names": list(member.spellings)} | (_default_of(default) if member.has_default else {})


def _default_of(create: Callable[[], object]) -> _Form:
    """Describes a default, unless it can't be sent, as a sentinel can't, or differs between calls, as that of uuid4 does."""
    try:
        first, second = (write_json(create(), "The default") for _ in range(2))
    except Exception:
        return {}
    return {"default": json.loads(first, parse_float=Decimal)} if first == second else {}
