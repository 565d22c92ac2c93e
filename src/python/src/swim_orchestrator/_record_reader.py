"""Converts JSON objects into records, and into the arguments of functions."""

from collections.abc import Callable, Collection, Iterable, Sequence
from contextvars import ContextVar
from typing import Any

from . import _models
from ._hints import Member, model_fields_of
from ._json_values import Ambiguous, Convert, Mismatch, expect, is_in_model, parse_json, plain
from ._json_writer import write_json
from ._misfits import UNFILLED, UNREAD, is_on_trial, note, try_convert
from ._unset_fields import restore_unset

# True while reading what a document has passed on, which can be a large output of which the handler needs only a part.
reads_in_part = ContextVar("reads_in_part", default=False)


def convert_members(values: dict[str, Any], members: Iterable[Member], path_of: Callable[[str], str], convert: Convert) -> dict[str, Any]:
    """Converts the values of parameters or fields. An absent member is left to its default, or is None if it may be."""
    converted = {}
    for member in members:
        if (key := member.key_in(values)) is not None:
            converted[member.name] = convert(values[key], member.hint, path_of(member.name))
        elif member.is_required:
            raise Mismatch(f"{path_of(member.name)} is missing")
        elif not member.has_default:
            converted[member.name] = None
    return converted


def reject_renames(
    values: dict[str, Any], members: Sequence[Member], path_of: Callable[[str], str], convert: Convert, computed: Collection[str] = ()
) -> None:
    """Raises Mismatch if nothing reads a stored member, while another that could hold its value gets none."""
    unfilled = [member for member in members if member.is_init and member.key_in(values) is None]
    unread = [key for key in _unread_in(values, members) if key not in computed] if unfilled else []
    if reads_in_part.get() and len(unread) > len(unfilled):
        return
    for key in unread:
        for member in unfilled:
            if _can_hold(member, values[key], convert):
                raise Mismatch(
                    f"nothing reads the stored member {key[:64]!r}, while {path_of(member.name)} gets no value. "
                    "If you renamed it, restore its name. If you removed it, keep it with a default value"
                )


def convert_record(value: Any, kind: Any, fields: tuple[Member, ...], path: str, convert: Convert) -> Any:
    """Converts an object to a dataclass, TypedDict or NamedTuple."""
    parameters = [field for field in fields if field.is_init]
    converted = convert_members(expect(value, dict), parameters, lambda name: f"{path}.{name}", convert)
    reject_renames(value, fields, lambda name: f"{path}.{name}", convert)
    _note_members(value, fields)
    record = kind(**converted)
    for field in fields:
        if not field.is_init and (key := field.key_in(value)) is not None and not _has_computed(record, field.name, value[key]):
            object.__setattr__(record, field.name, convert(value[key], field.hint, f"{path}.{field.name}"))
    return record


def convert_model(value: Any, model: Any, path: str, convert: Convert) -> Any:
    """Converts the fields as those of a dataclass, and then lets Pydantic validate them."""
    fields = model_fields_of(model)
    if _models.is_root_model(model):
        return model.model_validate(_convert_field(value, model, fields[0], path, convert))
    if _models.has_model_serializer(model) or (not isinstance(value, dict) and _models.validates_input(model)):
        return model.model_validate(plain(value))

    computed = _models.computed_names_of(model)
    keys = {field.attribute: key for field in fields if (key := field.key_in(expect(value, dict))) is not None}
    unread = {key: plain(item) for key, item in expect(value, dict).items() if key not in keys.values() and key not in computed}
    inputs = dict(unread)
    for field in fields:
        name = _models.input_name_of(model, field.attribute)
        if field.attribute in keys:
            inputs[name] = _convert_field(value[keys[field.attribute]], model, field, f"{path}.{field.name}", convert)
        elif not (field.has_default or field.is_required or _models.validates_input(model)):
            inputs[name] = None
    try:
        record = model.model_validate(inputs)
    except (ValueError, TypeError, AttributeError):
        # A validator that parses its input may accept only the stored form.
        stored = {_models.input_name_of(model, name): plain(value[key])
                  for name, key in keys.items() if _models.validates_field_input(model, name)}
        if not stored:
            raise
        record = model.model_validate(inputs | stored)

    # A validator or an AliasPath may have read any stored member.
    was_reshaped = unread and _models.validates_input(model) and record.model_fields_set - keys.keys()
    if unread and not was_reshaped and record.model_extra is None:
        reject_renames(value, fields, lambda name: f"{path}.{name}", convert, computed)
    _note_members(value, fields, computed if record.model_extra is None and not was_reshaped else value)
    restore_unset(record, value)
    return record


def _convert_field(value: Any, model: Any, field: Member, path: str, convert: Convert) -> Any:
    if field.is_custom:
        return plain(value)
    token = is_in_model.set(True)
    try:
        return convert(value, field.hint, path)
    except Mismatch as error:
        if isinstance(error, Ambiguous) or not (_models.validates_field_input(model, field.attribute) or _models.validates_input(model)):
            raise
        return plain(value)
    finally:
        is_in_model.reset(token)


def _has_computed(record: object, name: str, stored: object) -> bool:
    """Returns True if the constructor has given a field its stored value, which may have a type that the field's hint doesn't name."""
    try:
        return bool(parse_json(write_json(getattr(record, name), name, set())) == stored)
    except (AttributeError, TypeError):
        return False


def _note_members(values: dict[str, Any], fields: Sequence[Member], computed: Collection[str] = ()) -> None:
    if is_on_trial():
        note(*(UNREAD for key in _unread_in(values, fields) if key not in computed))
        note(*(UNFILLED for field in fields if field.key_in(values) is None))


def _unread_in(values: dict[str, Any], members: Iterable[Member]) -> list[str]:
    matched = {member.key_in(values) for member in members}
    return [key for key in values if key not in matched]


def _can_hold(member: Member, value: object, convert: Convert) -> bool:
    if value is None and not member.replaces_none:
        return False
    try:
        try_convert(value, member.hint, member.name, convert)
    except Mismatch:
        return False
    return True
