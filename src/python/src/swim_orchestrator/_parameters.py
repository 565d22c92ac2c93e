"""Maps the JSON arguments of a task to the parameters of a handler's function, and back."""

import functools
import inspect
import logging
import re
import typing
from collections.abc import Awaitable, Callable, Coroutine, Mapping, Sequence
from typing import Any

from ._bytes_in_models import reject_text_bytes
from ._context import Context
from ._documents import ChildWorkflow
from ._hints import Member, alternatives_of, fields_of, hints_in, holds_secret, member_names_in, name_of, resolve, signature_of, unwrap
from ._json_reader import convert
from ._json_values import Mismatch, parse_json
from ._json_writer import Fields, members_of
from ._lost_data import reject_lost_data
from ._models import computed_names_of, reads_other_members
from ._record_reader import convert_members, reads_in_part, reject_renames
from ._unions import reject_ambiguous_union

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
        self._function = function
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

    @property
    def _globals(self) -> dict[str, Any]:
        variables = {variable.__name__: variable for variable in getattr(self._function, "__type_params__", ())}
        return _globals_of(self._function) | variables

    @functools.cached_property
    def result_hint(self) -> Any:
        hint = self._returned
        # The result of a handler that returns a workflow is that workflow's output, whose type is unknown.
        return Any if hint is type(None) or ChildWorkflow in alternatives_of(hint) else hint

    @functools.cached_property
    def _returned(self) -> Any:
        hint = resolve(self._signature.return_annotation, self._globals, f"the result of {self._name}")
        # A synchronous function can return an awaitable, which the worker awaits.
        return typing.get_args(hint)[-1] if typing.get_origin(hint) in (Awaitable, Coroutine) and typing.get_args(hint) else hint

    @functools.cached_property
    def _rest_hint(self) -> Any:
        return self._hint_of(self._rest) if self._rest else Any

    @functools.cached_property
    def _members(self) -> list[Member]:
        return [Member.of(one, self._hint_of(one)) for one in self._signature.parameters.values() if one is not self._rest]

    @functools.cached_property
    def _all_members(self) -> list[Member]:
        """The parameters, and the fields of every record in the arguments and the result. Raises TypeError for an unusable hint."""
        members = list(self._members)
        results = [hint for hint in alternatives_of(self._returned) if hint is not ChildWorkflow]
        for hint in hints_in([self.result_hint, *results, self._rest_hint, *(member.hint for member in members)]):
            reject_ambiguous_union(hint, self._name)
            reject_text_bytes(hint, self._name)
            members += fields_of(hint) or ()
        return members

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
        """Returns the arguments to enqueue. Raises TypeError if one is missing, or wouldn't arrive as it is."""
        if self._is_wrapped_record(arguments):
            [record] = arguments.values()
            self.check_record(record)
            fields = members_of(record)
            arguments = {_WHOLE_VALUE: record} if fields is None else fields
        if list(arguments) == [_WHOLE_VALUE]:
            if len(self._members) == 1 and not self._rest:
                self._check(arguments[_WHOLE_VALUE], self._members[0])
            return arguments
        # The fields of a record have been checked with their record.
        if self._record_fields is not None and (isinstance(arguments, Fields) or (not arguments and self._members[0].has_default)):
            return arguments
        values = {str(name): value for name, value in arguments.items()}
        for member in self._arguments:
            if (key := member.key_in(values)) is None:
                if member.is_required:
                    raise TypeError(f"{self._name}: the argument {member.name} is missing.{self._usage()}")
            elif self._record_fields is None:
                self._check(values[key], member)
        if self._record_fields is not None:
            reject_lost_data(values, self._members[0].hint, f"{self._name}: the argument {self._members[0].name}", may_have_more=True)
        elif self._rest:
            for name in self._unmatched(values):
                self._check(values[name], Member(name, self._rest_hint, False))
        return arguments

    def check_record(self, record: object) -> None:
        """Raises TypeError if the only parameter is a record, and wouldn't receive this record as it is. `prepare` checks the rest."""
        if self._record_fields is not None and record is not None and not isinstance(record, Mapping):
            self._check(record, self._members[0])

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
        """Returns the entries in every form in which their values can be stored. Secrets need no entry.

        Raises ValueError for an entry that can match nothing, and TypeError for a hint that is unresolved or ambiguous.
        """
        for entry in entries:
            self._check_sensitive(entry)
        paths = [*entries, *(member.name for member in self._all_members if holds_secret(member.hint))]
        # These values have no name that a path could match.
        if holds_secret(self._returned) or holds_secret(self._rest_hint):
            paths.append("*")
        for member in self._all_members:
            names = {_normalized(name): name for name in (member.name, *member.aliases)}
            for path in list(paths) if len(names) > 1 else ():
                steps = path.split(".")
                paths += [".".join([*steps[:index], name, *steps[index + 1:]])
                          for index, step in enumerate(steps) if _normalized(step) in names
                          for name in names.values() if _normalized(name) != _normalized(step)]
            paths = list(dict.fromkeys(paths))
        for entry in list(paths):
            first, _, rest = entry.partition(".")
            if len(self._members) != 1 or _normalized(first) != _normalized(self._members[0].name):
                continue
            # The only parameter can arrive without its name: as a whole value, or as the fields of its record.
            paths.append(f"{_WHOLE_VALUE}.{rest}" if rest else _WHOLE_VALUE)
            if self._record_fields is not None:
                paths += [rest] if rest else [name for field in self._record_fields for name in (field.name, *field.aliases)]
        return list(dict.fromkeys(paths))

    def may_be_in_result(self, paths: Sequence[str]) -> bool:
        """Returns False if the return type shows that none of these sensitive paths match a member of the result."""
        names = member_names_in([self._returned])
        if names is None or not all(map(_PLAIN_PATH.fullmatch, paths)):
            return True
        return not set(map(_normalized, names)).isdisjoint(_normalized(path.rpartition(".")[2]) for path in paths)

    def _hint_of(self, parameter: inspect.Parameter) -> Any:
        return resolve(parameter.annotation, self._globals, f"the parameter {parameter.name} of {self._name}")

    def _check(self, value: object, member: Member) -> None:
        reject_lost_data(value, member.hint, f"{self._name}: the argument {member.name}")

    def _check_sensitive(self, entry: str) -> None:
        nested = None if self._rest else member_names_in([self._returned, *(member.hint for member in self._members)])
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
        named = convert_members(values, self._members, lambda name: f"the argument {name}", convert)
        if self._rest:
            return {name: convert(values[name], self._rest_hint, f"the argument {name}") for name in self._unmatched(values)} | named
        if not values.keys() <= named.keys():
            reject_renames(values, self._members, lambda name: f"the argument {name}", convert)
            self._warn_of_ignored(values)
        return named

    def _read_record(self, values: dict[str, Any]) -> dict[str, Any]:
        if values.pop(_NULL_MARKER, False) is True:
            return self._read_whole(None)
        if self._is_wrapped_record(values):
            return self._read_whole(*values.values())
        if not values and self._members[0].has_default:
            return {}
        kinds = [unwrap(kind) for kind in alternatives_of(self._members[0].hint)]
        if not any(map(reads_other_members, kinds)):
            computed = [name for kind in kinds for name in computed_names_of(kind)]
            self._warn_of_ignored({name: value for name, value in values.items() if name not in computed})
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
        try:
            hint = self._hint_of(parameter)
        except TypeError:
            # The context is never converted, so its type may exist only for type checkers.
            hint = Any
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
