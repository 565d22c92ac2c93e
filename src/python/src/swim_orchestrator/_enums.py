"""Decides how the members of an enum are stored, so that no language reads one member as another."""

import functools
from enum import Enum, Flag


@functools.lru_cache(maxsize=1024)
def is_stored_by_name(kind: type[Enum]) -> bool:
    """Returns True if the enum's values only count its members. They count from 1, and .NET counts from 0.

    The members of an IntEnum are numbers, and those of a Flag are bits, so both are stored by value.
    """
    values = [member.value for member in kind]
    return not issubclass(kind, int | Flag) and values == list(range(1, len(values) + 1))


def stored_form_of(member: Enum) -> object:
    """Returns the name or the value of a member."""
    return member.name if is_stored_by_name(type(member)) else member.value


def members_named(kind: type[Enum], name: str) -> set[Enum]:
    """Returns the members with this name, or else with another spelling of it. A .NET handler writes InTransit for IN_TRANSIT."""
    if name in kind.__members__:
        return {kind[name]}
    return {member for own, member in kind.__members__.items() if own.replace("_", "").lower() == name.replace("_", "").lower()}
