"""Converts JSON to the member of a union that fits it best."""

import typing
from contextvars import ContextVar
from decimal import Decimal
from typing import Any

from . import _models
from ._hints import fields_of, name_of, unwrap
from ._json_values import Ambiguous, Convert, Mismatch, describe, is_in_model
from ._misfits import note, rank_of, try_convert
from ._scalar_reader import convert_literal

# Inside a union, the choices made for each object and array, by its id. Each is a question with the chosen member, or else the Mismatch.
# Without them, every trial would repeat the trials below it, which takes exponential time in a tree. Converted values aren't kept, because
# the constructor of a member that loses may have changed them.
_choices: ContextVar[dict[int, list[tuple[object, Any]]] | None] = ContextVar("choices", default=None)


def convert_union(value: Any, alternatives: tuple[Any, ...], hint: Any, path: str, convert: Convert) -> Any:
    """Raises Mismatch if no member fits the value, and Ambiguous if two fit it equally well."""
    is_scalar = not isinstance(value, list | dict)
    # A value stays as it is if it can, so that "7" remains a string in int | str.
    if is_scalar and type(value) in alternatives:
        return value
    candidates = [alternative for alternative in alternatives if alternative is not type(None)]
    if len(candidates) == 1:
        return convert(value, candidates[0], path)
    if is_scalar:
        return _choose(value, candidates, hint, path, convert)[0]

    choices = _choices.get() or {}
    earlier, question = choices.setdefault(id(value), []), (hint, is_in_model.get())
    for asked, answer in earlier:
        if asked == question:
            if isinstance(answer, Mismatch):
                raise answer
            return convert(value, answer, path)
    token = _choices.set(choices)
    try:
        converted, chosen = _choose(value, candidates, hint, path, convert)
    except Mismatch as error:
        earlier.append((question, error))
        raise
    finally:
        _choices.reset(token)
    earlier.append((question, chosen))
    return converted


def _choose(value: Any, candidates: list[Any], hint: Any, path: str, convert: Convert) -> tuple[Any, Any]:
    """Tries every member, and returns the best reading with its member."""
    readings = []
    for candidate in candidates:
        if isinstance(value, dict) and _is_other_record(value, unwrap(candidate)):
            continue
        try:
            readings.append((*try_convert(value, candidate, path, convert), candidate))
        except Ambiguous:
            raise
        except Mismatch:
            continue
    if not readings:
        raise Mismatch(f"{path} is {describe(value)}, which is not a valid {name_of(hint)}")
    readings.sort(key=lambda reading: rank_of(reading[1]))
    best, misfits, chosen = readings[0]
    for other, other_misfits, rival in readings[1:]:
        if sorted(other_misfits) == sorted(misfits) and not _are_interchangeable(best, other):
            raise Ambiguous(
                f"{path} can be read as both {name_of(chosen)} and {name_of(rival)}. "
                "Declare only one of them, or use records that have a Literal field with different values"
            )
    note(*misfits)
    return best, chosen


def _is_other_record(values: dict[str, Any], hint: Any) -> bool:
    """Rules out a record by its tag or a missing field. That is much faster than converting its other fields first."""
    fields, is_model = fields_of(hint), _models.is_model(hint)
    if not fields or (is_model and (_models.validates_input(hint) or _models.has_model_serializer(hint))):
        return False
    for field in fields:
        if (key := field.key_in(values)) is None:
            if field.is_required:
                return True
        elif typing.get_origin(tag := unwrap(field.hint)) is typing.Literal:
            if field.is_custom or (is_model and _models.validates_field_input(hint, field.attribute)):
                continue
            try:
                convert_literal(values[key], typing.get_args(tag))
            except ValueError:
                return True
    return False


def _are_interchangeable(first: object, second: object) -> bool:
    if type(first) in (list, tuple) and type(second) in (list, tuple):
        return list(typing.cast(Any, first)) == list(typing.cast(Any, second))
    is_number = type(first) in (int, float, Decimal) and type(second) in (int, float, Decimal)
    return (is_number or type(first) is type(second)) and first == second
