"""Decides how the members of an enum are stored, so that no language reads one member as another."""

import functools
import inspect
import re
from enum import Enum, Flag
from typing import Any


@functools.lru_cache(maxsize=1024)
def is_stored_by_name(kind: type[Enum]) -> bool:
    """Returns True if the enum's values only count its members. They count from 1, and .NET counts from 0.

    The members of a Flag are bits, which are the same in .NET. An IntEnum that spells out its numbers means them.
    """
    values = [member.value for member in kind]
    if issubclass(kind, Flag) or not values or values != list(range(1, len(values) + 1)):
        return False
    return not (issubclass(kind, int) and _spells_out_first_number(kind))


def stored_form_of(member: Enum) -> object:
    """Returns the name or the value of a member."""
    return member.name if is_stored_by_name(type(member)) else member.value


def members_named(kind: type[Enum], name: str) -> set[Enum]:
    """Returns the members with this name, or else with another spelling of it. A .NET handler writes InTransit for IN_TRANSIT."""
    if name in kind.__members__:
        return {kind[name]}
    return {member for own, member in kind.__members__.items() if own.replace("_", "").lower() == name.replace("_", "").lower()}


def _spells_out_first_number(kind: type[Enum]) -> bool:
    """Only the source shows whether an enum uses auto(). Without the source, its numbers are ambiguous."""
    try:
        source = inspect.getsource(kind)
    except (OSError, TypeError, SyntaxError):
        return False
    members: Any = kind
    return re.search(rf"^\s+{re.escape(next(iter(members)).name)}\s*=[\s(]*1\b", source, re.MULTILINE) is not None
