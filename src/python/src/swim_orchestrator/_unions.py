"""Finds the unions whose members look the same in JSON, before any value is sent. The reader rejects the remaining ambiguous values."""

import itertools
import typing
from decimal import Decimal
from enum import Enum
from typing import Any

from ._enums import stored_form_of
from ._hints import TEXT_TYPES, alternatives_of, fields_of, name_of, unwrap
from ._models import is_secret


def reject_ambiguous_union(hint: Any, handler_name: str) -> None:
    """Raises TypeError if the values of one member would be read as another member."""
    for first, second in itertools.permutations(map(unwrap, alternatives_of(hint)), 2):
        if _hides(first, second):
            raise TypeError(
                f"{handler_name}: {name_of(first)} and {name_of(second)} are in one union, but look the same in JSON. "
                "Declare only one of them, or use records that have a Literal field with different values."
            )


def _hides(first: Any, second: Any) -> bool:
    if first in (str, int) and isinstance(second, type) and issubclass(second, Enum):
        # A member of a StrEnum or an IntEnum is equal to its value.
        return any(type(stored := stored_form_of(member)) is first and stored != member for member in second)
    if first is str:
        return second in TEXT_TYPES or is_secret(second)
    if first is Decimal:
        return second is float
    fields, others = fields_of(first), fields_of(second)
    # Two TypedDicts with the same fields describe the same values.
    if first == second or fields is None or others is None or issubclass(typing.get_origin(first) or first, dict):
        return False
    return {field.name: field.hint for field in fields} == {field.name: field.hint for field in others}
