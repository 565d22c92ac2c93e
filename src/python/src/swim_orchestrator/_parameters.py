"""Maps the JSON arguments of a task to the parameters of a handler's function, and back."""

import functools
import inspect
import logging
import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ._context import Context
from ._documents import ChildWorkflow
from ._hints import Member, alternatives_of, fields_of, member_names_in, name_of, resolve, signature_of, unwrap
from ._json_reader import Mismatch, convert, convert_members, parse_json, reads_in_part, reject_renames
from ._json_writer import members_of
from ._lost_data import reject_lost_data

# The .NET client passes a value that it can't split into arguments under the first name, and marks a null record with the second.
_WHOLE_VALUE = "swim-value"
_NULL_MARKER = "swim-null"
_IGNORED_NAMES_MAX = 16

# A sensitive entry that consists only of names. The node interprets wildcards and the other notations.
_PLAIN_PATH = re.compile(r"[^\W\d][\w-]*(\.[^\W\d][\w-]*)*")

_log = logging.getLogger(__package__)


class Parameters:
    """The parameters of a handler after its Context. Hints are resolved at first use, because they may name classes further down."""

    def __init__(self, handler_name: str, function: Callable[..., object]) -> None:
        self._name = handler_name
        self._globals = _globals_of(function)
        signature = signature_of(function)
        parameters = list(signature.parameters.values())
        if not parameters or not self._is_context(parameters[0]):
            raise TypeError(
                f"The first parameter of the handler {handler_name} must be the Context, as in 'def send(job: Context, to: str)'. "
                "To use a method, pass the bound method: handler(name)(instance.method)."
            )
        if any(one.kind in (one.POSITIONAL_ONLY, one.VAR_POSITIONAL) for one in parameters[1:]):
            raise TypeError(f"The handler {handler_name} receives its arguments by name. Remove '/' or '*args' from its parameters.")
        self._signature = signature.replace(parameters=parameters[1:])
        self._rest = next((one for one in parameters if one.kind is one.VAR_KEYWORD), None)
        self._ignored: set[str] = set()

    @functools.cached_property
    def result_hint(self) -> Any:
        hint = resolve(self._signature.return_annotation, self._globals)
        # The result of a handler that returns a workflow is that workflow's output, whose type is unknown.
        return Any if hint is type(None) or ChildWorkflow in alternatives_of(hint) else hint

    @functools.cached_property
    def _members(self) -> list[Member]:
        return [
            Member.of(parameter, resolve(parameter.annotation, self._globals))
            for parameter in self._signature.parameters.values()
            if parameter is not self._rest
        ]

    @functools.cached_property
    def _record_fields(self) -> tuple[Member, ...] | None:
        """If the only parameter is a record, its fields. Each field is then a separate argument, as in .NET."""
        if len(self._members) != 1 or self._rest:
            return None
        kinds = [kind for kind in alternatives_of(self._members[0].hint) if kind is not type(None)]
        return fields_of(unwrap(kinds[0])) if len(kinds) == 1 else None

    @property
    def _arguments(self) -> list[Member]:
        return list(self._members if self._record_fields is None else self._record_fields)

    def read(self, arguments_json: str, in_part: bool = False) -> dict[str, Any]:
        """Returns the keyword arguments for the function. Raises Mismatch. If in_part is True, a rename needs stronger evidence."""
        token = reads_in_part.set(in_part)
        try:
            return self._read(parse_json(arguments_json or "{}"))
        except ValueError as error:
            raise Mismatch(f"{self._name}: {str(error).rstrip('.')}.{self._usage()}") from error
        finally:
            reads_in_part.reset(token)

    def bind(self, *args: object, **kwargs: object) -> Mapping[str, object]:
        """Names the arguments of a call. Defaults are omitted, so that those of the deployed handler apply."""
        try:
            named = dict(self._signature.bind(*args, **kwargs).arguments)
        except TypeError as error:
            raise TypeError(f"{self._name}: {error}.{self._usage()}") from None
        if self._rest:
            named.update(named.pop(self._rest.name, {}))
        return self.prepare(named)

    def prepare(self, arguments: Mapping[str, object]) -> Mapping[str, object]:
        """Returns the arguments to enqueue. Raises TypeError if one is missing, which would otherwise fail every attempt."""
        if self._is_wrapped_record(arguments):
            [record] = arguments.values()
            self.check_record(record)
            fields = members_of(record)
            arguments = {_WHOLE_VALUE: record} if fields is None else fields
        if list(arguments) == [_WHOLE_VALUE] or (not arguments and self._record_fields and self._members[0].has_default):
            return arguments
        names = {str(name): None for name in arguments}
        for member in self._arguments:
            if (key := member.key_in(names)) is not None:
                reject_lost_data(arguments.get(key), member.hint, f"{self._name}: the argument {member.name}")
            elif member.is_required:
                raise TypeError(f"{self._name}: the argument {member.name} is missing.{self._usage()}")
        return arguments

    def check_record(self, record: object) -> None:
        """Raises TypeError if the only parameter is a record, and would lose data of this value."""
        if self._record_fields is not None:
            reject_lost_data(record, self._members[0].hint, f"{self._name}: the argument {self._members[0].name}")

    def limit_source(self, setting: str, by: str | None) -> str:
        """Returns a setting such as rate_by with every spelling of its argument, so that no caller escapes the limit."""
        if not by or by == "*" or by.lower().startswith("header:"):
            return by or ""
        for member in self._arguments:
            if member.key_in({by: None}):
                return "|".join(member.spellings)
        if self._rest:
            return by
        raise ValueError(f"{self._name}: {setting} is {by!r}, which is not an argument.{self._usage()} For a header, write 'header:NAME'.")

    def sensitive_paths(self, entries: Sequence[str]) -> list[str]:
        """Returns the entries in every form in which their values can be stored. Raises ValueError for an entry that can match nothing."""
        paths = list(entries)
        for entry in entries:
            self._check_sensitive(entry)
            first, _, rest = entry.partition(".")
            if len(self._members) != 1 or _normalized(first) != _normalized(self._members[0].name):
                continue
            # The only parameter can arrive without its name: as a whole value, or as the fields of its record.
            paths.append(f"{_WHOLE_VALUE}.{rest}" if rest else _WHOLE_VALUE)
            if self._record_fields is not None:
                paths += [rest] if rest else [field.name for field in self._record_fields]
        return list(dict.fromkeys(paths))

    def may_be_in_result(self, paths: Sequence[str]) -> bool:
        """Returns False if the return type shows that none of these sensitive paths match a member of the result."""
        names = member_names_in([resolve(self._signature.return_annotation, self._globals)])
        if names is None or not all(map(_PLAIN_PATH.fullmatch, paths)):
            return True
        return not set(map(_normalized, names)).isdisjoint(_normalized(path.rpartition(".")[2]) for path in paths)

    def _check_sensitive(self, entry: str) -> None:
        result = resolve(self._signature.return_annotation, self._globals)
        nested = None if self._rest else member_names_in([result, *(member.hint for member in self._members)])
        if nested is None or not _PLAIN_PATH.fullmatch(entry):
            return
        known = {_normalized(name) for name in (*nested, *(member.name for member in self._members))}
        if not known.issuperset(map(_normalized, entry.split("."))):
            raise ValueError(f"{self._name}: sensitive has {entry!r}, which is not in its arguments or its result.{self._usage()}")

    def _read(self, values: Any) -> dict[str, Any]:
        if isinstance(values, dict) and list(values) == [_WHOLE_VALUE]:
            if len(self._members) == 1 and not self._rest:
                return self._read_whole(values[_WHOLE_VALUE])
            if isinstance(values[_WHOLE_VALUE], dict):
                values = values[_WHOLE_VALUE]
        if not isinstance(values, dict):
            raise Mismatch("the arguments are not a JSON object")
        if self._record_fields is not None:
            return self._read_record(values)
        named = convert_members(values, self._members, lambda name: f"the argument {name}")
        if self._rest:
            hint = resolve(self._rest.annotation, self._globals)
            return {name: convert(values[name], hint, f"the argument {name}") for name in self._unmatched(values)} | named
        reject_renames(values, self._members, lambda name: f"the argument {name}")
        self._warn_of_ignored(values)
        return named

    def _read_record(self, values: dict[str, Any]) -> dict[str, Any]:
        if values.pop(_NULL_MARKER, False) is True:
            return self._read_whole(None)
        if self._is_wrapped_record(values):
            return self._read_whole(*values.values())
        if not values and self._members[0].has_default:
            return {}
        self._warn_of_ignored(values)
        return self._read_whole(values)

    def _read_whole(self, value: object) -> dict[str, Any]:
        [member] = self._members
        return {member.name: convert(value, member.hint, f"the argument {member.name}")}

    def _is_wrapped_record(self, values: Mapping[str, object]) -> bool:
        """Returns True if the caller has passed the only parameter's record under that parameter's name."""
        if self._record_fields is None or len(values) != 1:
            return False
        return self._members[0].key_in(values) is not None and not any(field.key_in(values) for field in self._record_fields)

    def _unmatched(self, values: dict[str, Any]) -> list[str]:
        matched = {member.key_in(values) for member in self._arguments}
        return [name for name in values if name not in matched]

    def _warn_of_ignored(self, values: dict[str, Any]) -> None:
        for name in self._unmatched(values):
            if name not in self._ignored and len(self._ignored) < _IGNORED_NAMES_MAX:
                self._ignored.add(name)
                _log.warning("%s ignores the argument %.100r, which matches no parameter.%s", self._name, name, self._usage())

    def _usage(self) -> str:
        listed = ", ".join(member.name + ("" if member.hint is Any else f" ({name_of(member.hint)})") for member in self._arguments)
        return f" It takes {listed}." if listed else ""

    def _is_context(self, parameter: inspect.Parameter) -> bool:
        if parameter.kind not in (parameter.POSITIONAL_ONLY, parameter.POSITIONAL_OR_KEYWORD):
            return False
        hint = resolve(parameter.annotation, self._globals)
        if hint in (Any, object):
            return parameter.name.strip("_") in ("", "job", "context", "ctx") or "Context" in str(parameter.annotation)
        return Context in alternatives_of(hint)


def _normalized(name: str) -> str:
    """Returns a name as a node compares it with a sensitive one."""
    return name.lower().replace("_", "").replace("-", "")


def _globals_of(function: Any) -> dict[str, Any]:
    while isinstance(function := inspect.unwrap(function), functools.partial):
        function = function.func
    found: dict[str, Any] = getattr(function, "__globals__", None) or getattr(type(function).__call__, "__globals__", {})
    return found
