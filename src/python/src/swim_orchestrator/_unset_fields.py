"""Carries the model_fields_set of a Pydantic model to a Python handler.

Every field is stored, because the receiver may have another default or compute a new one. An extra member lists the fields that weren't
set. Only this package knows that member, so it is written only in the arguments of a handler that the caller has passed.
"""

from collections.abc import Mapping
from typing import Any

from ._hints import model_fields_of

UNSET_MEMBER = "swim-unset"


class _Marked(dict[str, Any]):
    """A parsed object from which the extra member has been taken."""

    unset: list[str]


def unset_in(model: Any) -> list[str]:
    """Returns the stored names of the fields that a model has got from their defaults."""
    given = model.model_fields_set
    return [field.name for field in model_fields_of(model.__class__) if field.attribute not in given]


def take_unset(members: dict[str, Any]) -> dict[str, Any]:
    """Hides the extra member of a parsed object from everything but `restore_unset`."""
    if not isinstance(members.get(UNSET_MEMBER), list):
        return members
    marked = _Marked(members)
    marked.unset = marked.pop(UNSET_MEMBER)
    return marked


def restore_unset(model: Any, members: dict[str, Any]) -> None:
    """Marks the fields that the sender hadn't set as unset in the model that was read from these members."""
    if isinstance(members, _Marked):
        fields = model_fields_of(model.__class__)
        model.model_fields_set.difference_update(field.attribute for field in fields if field.key_in(members) in members.unset)


def allow_unset(schema: object) -> object:
    """Returns a JSON Schema whose objects accept the extra member. The schema of a model with extra="forbid" would reject it."""
    if isinstance(schema, list):
        return [allow_unset(item) for item in schema]
    if not isinstance(schema, Mapping):
        return schema
    copy: dict[str, Any] = {keyword: allow_unset(value) for keyword, value in schema.items()}
    if "additionalProperties" in copy and isinstance(copy.get("properties"), dict):
        copy["properties"][UNSET_MEMBER] = {"type": "array"}
    return copy
