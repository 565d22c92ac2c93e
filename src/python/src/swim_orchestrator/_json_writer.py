"""Serializes Python values as JSON that nodes accept and that .NET handlers can read."""

import base64
import dataclasses
import functools
import json
import math
import re
from collections import deque
from collections.abc import Mapping, Sequence, Set, ValuesView
from contextvars import ContextVar
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from pathlib import PurePath
from typing import Any
from uuid import UUID

from . import _models
from ._enums import stored_form_of
from ._hints import model_fields_of
from ._json_values import is_plain
from ._unset_fields import UNSET_MEMBER, unset_in

# Besides every float, a node accepts numbers below 10 to this power, with no digit beyond this many decimal places.
_MAGNITUDE_MAX = 308

_MARKABLE_NAME = re.compile(r"[A-Za-z_][\w-]{0,63}", re.ASCII)

_quote = json.JSONEncoder(ensure_ascii=False).encode
_write_plain = json.JSONEncoder(ensure_ascii=False, check_circular=False, separators=(",", ":")).encode

# For each secret that has been written, the name of the nearest member around it, or "" until that is known.
_secrets: ContextVar[list[str] | None] = ContextVar("secrets", default=None)

_lists_unset = ContextVar("lists_unset", default=False)


class Fields(dict[str, object]):
    """The members of a record, as opposed to a dictionary that the application has built."""

    # The members that a Pydantic model has got from their defaults.
    unset: Sequence[str] = ()


class _Unwritable(TypeError):
    path = ""


def write_json(value: object, name: str, sensitive: set[str] | None = None, lists_unset: bool = False) -> str:
    """Serializes a value. Raises TypeError or ValueError with a message that starts with the name.

    The paths that mask the value's secrets are added to `sensitive`. Without it, a secret is rejected. If `lists_unset` is True,
    each Pydantic model gets a member that lists its unset fields.
    """
    secrets: list[str] = []
    secrets_token, unset_token = _secrets.set(None if sensitive is None else secrets), _lists_unset.set(lists_unset)
    try:
        text = _write(value)
        if well_formed(text) != text:
            raise _Unwritable("has half of a surrogate pair, which UTF-8 can't encode. Pass binary data as bytes.")
    except _Unwritable as error:
        raise TypeError(f"{name}{error.path} {error}") from None
    except RecursionError:
        raise ValueError(f"{name} contains itself, or is nested too deeply for JSON.") from None
    finally:
        _secrets.reset(secrets_token)
        _lists_unset.reset(unset_token)
    if sensitive is not None and secrets:
        sensitive.update(path if _MARKABLE_NAME.fullmatch(path) else "*" for path in secrets)
    return text


def well_formed(text: str) -> str:
    """Replaces unpaired surrogates with U+FFFD. UTF-8 can't encode them, so protobuf would reject the whole message."""
    return text if text.isascii() else text.encode("utf-16", "surrogatepass").decode("utf-16", "replace")


def members_of(value: Any) -> Mapping[Any, object] | None:
    """Returns the members of a value that is serialized as a JSON object, or None for any other value."""
    if isinstance(value, Mapping):
        return value
    if isinstance(value, type):
        return None
    if (names := _dataclass_fields_of(value.__class__)) is not None:
        return Fields({name: getattr(value, name) for name in names if hasattr(value, name)})
    if isinstance(value, tuple) and hasattr(value, "_fields"):
        return Fields(zip(value._fields, value, strict=True))
    if _models.is_model(type(value)):
        content = _content_of_model(value)
        if isinstance(content, Mapping):
            return content if isinstance(content, Fields) else Fields(content)
    return None


@functools.lru_cache(maxsize=1024)
def _dataclass_fields_of(kind: type) -> dict[str, str] | None:
    """Returns the name of each field with the JSON that precedes its value, or None for another type than a dataclass."""
    if issubclass(kind, (Mapping, Enum, str, int, float, Decimal)) or not dataclasses.is_dataclass(kind):
        return None
    return {field.name: f"{_quote(field.name)}:" for field in dataclasses.fields(kind)}


def _content_of_model(model: Any) -> object:
    kind: Any = type(model)
    if _models.has_model_serializer(kind):
        return _dump(model)
    fields = model_fields_of(kind)
    if _models.is_root_model(kind):
        return _dump(model) if fields[0].is_custom else model.root
    members = Fields()
    members.unset = unset_in(model)
    for field in fields:
        declared, value = kind.model_fields[field.attribute], getattr(model, field.attribute)
        if declared.exclude:
            # The application may rely on the exclusion to keep the value private, so it is neither sent nor dropped.
            if declared.is_required() or value != declared.get_default(call_default_factory=True):
                raise _Unwritable(f"would lose {kind.__name__}.{field.attribute}, which has exclude=True. Remove that, or the value.")
        elif field.is_custom:
            members.update(_dump(model, {field.attribute}))
        else:
            members[field.name] = value
    members.update(model.model_extra or {})
    # Other languages and documents can read computed fields. Python computes them again.
    for name, attribute in _models.computed_names_of(kind).items():
        members[name] = model.model_dump(mode="json", by_alias=True, include={attribute})[name]
    return members


def _dump(model: Any, include: set[str] | None = None) -> Any:
    dumped = model.model_dump(mode="json", by_alias=True, round_trip=True, include=include)
    if repr(_models.HIDDEN_SECRET) in repr(dumped):
        raise _Unwritable(f"would lose a secret, which Pydantic hides in {type(model).__name__}. Give the secret a field of its own.")
    return dumped


def _write(value: Any) -> str:
    kind: Any = type(value)
    if kind is str:
        return _quote(value)
    if kind is int or kind is float:
        return _write_number(value)
    if value is None:
        return "null"
    if (kind is dict or kind is list) and is_plain(value):
        return _write_plain(value)
    if (prefixes := _dataclass_fields_of(kind)) is not None:
        return _write_dataclass(value, prefixes)
    if isinstance(value, Enum):
        return _write(stored_form_of(value))
    if isinstance(value, str):
        return _quote(value)
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, int | float | Decimal):
        return _write_number(value)
    if kind is not list and (members := members_of(value)) is not None:
        return _write_object(members)
    if isinstance(value, list | tuple | Set | deque | range | ValuesView):
        items = [_write_member(index, item) for index, item in enumerate(value)]
        # The order of a set differs between processes, and a repeated submission must have the same input.
        return "[" + ",".join(sorted(items) if isinstance(value, set | frozenset) else items) + "]"
    if (text := _text_of(value)) is not None:
        return _quote(text)
    if _models.is_secret(type(value)):
        if (secrets := _secrets.get()) is None:
            raise _Unwritable("is a secret, which can't be masked here. Pass it in the arguments of a job or the input of a workflow.")
        secrets.append("")
        return _write(value.get_secret_value())
    if _models.is_model(type(value)):
        return _write(_content_of_model(value))
    # Arrays and scalars of NumPy.
    if hasattr(value, "tolist") and not isinstance(value, type):
        return _write(value.tolist())
    raise _Unwritable(f"has the type {type(value).__name__}, which JSON can't represent. Use a dict, a list or a dataclass.")


def _write_dataclass(value: object, prefixes: dict[str, str]) -> str:
    secrets = _secrets.get()
    return "{" + ",".join([
        prefix + _write_member(name, getattr(value, name), secrets) for name, prefix in prefixes.items() if hasattr(value, name)
    ]) + "}"


def _write_object(members: Mapping[Any, object]) -> str:
    secrets = _secrets.get()
    written = {_quote(key) if type(key) is str else _write_key(key): _write_member(key, one, secrets) for key, one in members.items()}
    if len(written) < len(members):
        raise _Unwritable("has two keys that are the same in JSON, such as 1 and '1'. Use keys of one type.")
    if type(members) is Fields and members.unset and _lists_unset.get():
        written[_quote(UNSET_MEMBER)] = _write(members.unset)
    return "{" + ",".join([f"{key}:{text}" for key, text in written.items()]) + "}"


def _write_member(key: object, value: object, secrets: list[str] | None = None) -> str:
    """Writes an item or a member. A member gives its name to the secrets in it that have none yet."""
    known = len(secrets) if secrets else 0
    try:
        text = _write(value)
    except _Unwritable as error:
        error.path = f"[{key!r}]{error.path}"
        raise
    if secrets and len(secrets) > known:
        secrets[known:] = {path or (key if type(key) is str else "*") for path in secrets[known:]}
    return text


def _write_key(key: object) -> str:
    text = _write(key)
    if text[0] in "[{" or _models.is_secret(type(key)):
        raise _Unwritable(f"has a key of the type {type(key).__name__}. Use strings or numbers as keys.")
    return text if text[0] == '"' else f'"{text}"'


def _write_number(value: float | Decimal) -> str:
    if isinstance(value, int) and value.bit_length() < 1000:
        return int.__repr__(value)
    if isinstance(value, float) and math.isfinite(value):
        return float.__repr__(value)
    number = Decimal(float.__repr__(value) if isinstance(value, float) else value)
    if number.is_nan():
        return '"NaN"'
    is_in_range = number.is_finite() and number.adjusted() < _MAGNITUDE_MAX and int(number.as_tuple().exponent) >= -_MAGNITUDE_MAX
    return str(number) if is_in_range else f'"{number}"'


def _text_of(value: object) -> str | None:
    # A zone that has an offset regardless of the date, such as ZoneInfo("UTC"), is equivalent to that offset.
    if isinstance(value, datetime | time) and value.tzinfo is not None and value.tzinfo.utcoffset(None) is None:
        raise _Unwritable(
            f"has the time zone {value.tzinfo}, but JSON keeps only an offset, which ignores daylight saving time. "
            "Convert it with astimezone(UTC), and pass the zone's name separately if the receiver needs it."
        )
    if isinstance(value, date | time):
        return value.isoformat()
    if isinstance(value, timedelta):
        return _time_span_of(value)
    if isinstance(value, bytes | bytearray | memoryview):
        return base64.b64encode(value).decode()
    return str(value) if isinstance(value, UUID | PurePath) else None


def _time_span_of(value: timedelta) -> str:
    """Returns the format of .NET's TimeSpan, such as 1.02:03:04.500000."""
    length = abs(value)
    sign = "-" if value.days < 0 else ""
    days = f"{length.days}." if length.days else ""
    fraction = f".{length.microseconds:06}" if length.microseconds else ""
    return f"{sign}{days}{length.seconds // 3600:02}:{length.seconds // 60 % 60:02}:{length.seconds % 60:02}{fraction}"
