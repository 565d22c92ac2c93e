"""Implements the operations that Schedules and AsyncSchedules share."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime
from operator import attrgetter

from ._checks import check_text
from ._details import time_of
from ._errors import SwimError
from ._failover import Caller
from ._lists import Pages
from ._messages import ListDeclarationsRequest, ListSchedulesRequest, Message, ScheduleRequest, TriggerScheduleRequest
from ._requests import new_key
from ._runs import call_unless_missing

# The label with which a .NET application marks the schedules that it declares in code.
_DECLARED_BY = "declared-by"

_NAME_HEADERS = "Pass each in the option headers, with its value, or None to remove it."


@dataclass(frozen=True)
class ScheduleInfo:
    """A snapshot of a schedule.

    Attributes:
        name: The schedule's name.
        job_name: The name of the handler or workflow that it runs.
        cron: The cron expression.
        zone: The time zone of the cron expression.
        description: The cron expression in English.
        paused: Whether it is paused.
        next_run_at: The next occurrence. It is None while the schedule is paused.
        last_run_id: The ID of the newest run.
        last_run_at: The time of the newest run.
        problem: Why an occurrence that is due is still waiting.
    """

    name: str
    job_name: str
    cron: str
    zone: str
    description: str
    paused: bool
    next_run_at: datetime | None
    last_run_id: str | None
    last_run_at: datetime | None
    problem: str | None


class ScheduleOperations:
    """Makes the calls about schedules. A namespace of None stands for the client's."""

    def __init__(self, caller: Caller, namespace: str, warn: Callable[[str], None]) -> None:
        self.namespace = namespace
        self._caller = caller
        self._warn = warn

    async def save(self, name: str, cron: str, request: Message, named_headers: Mapping[str, object] | None) -> ScheduleInfo:
        request.name, request.cron = check_text(name, "The name of a schedule"), check_text(cron, "The cron expression")
        if _DECLARED_BY in request.labels:
            raise ValueError(f"The label {_DECLARED_BY!r} marks schedules that are declared in code. Choose another.")
        _reject_declared(name, await self._declarer_of(name, request.namespace))
        try:
            # Creating an identical schedule writes nothing, whereas every replacement is written to disk.
            saved = await self._create(request)
        except SwimError as error:
            if error.code != "SCHEDULE_EXISTS":
                raise
            saved = await self._replace(request, named_headers or {})
        for warning in saved.warnings:
            self._warn(f"Schedule {name!r}: {warning}")
        return _info_of(saved)

    async def get(self, name: str, namespace: str | None) -> ScheduleInfo | None:
        stored = await self._read(name, namespace)
        return None if stored is None else _info_of(stored)

    async def find_all(self, name_contains: str, namespace: str | None) -> list[ScheduleInfo]:
        request = ListSchedulesRequest(namespace=self._or_default(namespace), name_contains=name_contains, page_size=1_000)
        pages = Pages(self._caller, "ListSchedules", request)
        found: list[ScheduleInfo] = []
        while pages.has_more:
            found += map(_info_of, (await pages.read()).schedules)
        return sorted(found, key=attrgetter("name"))

    async def pause(self, name: str, namespace: str | None) -> None:
        await self._caller.call("PauseSchedule", self._request_for(name, namespace))

    async def resume(self, name: str, namespace: str | None) -> None:
        await self._caller.call("ResumeSchedule", self._request_for(name, namespace))

    async def trigger(self, name: str, namespace: str | None) -> tuple[str, str]:
        """Returns the ID and the namespace of the run."""
        schedule = self._request_for(name, namespace)
        request = TriggerScheduleRequest(namespace=schedule.namespace, name=name, request_id=new_key())
        return (await self._caller.call("TriggerSchedule", request)).workflow_id, schedule.namespace

    async def delete(self, name: str, namespace: str | None) -> bool:
        if (stored := await self._read(name, namespace)) is None:
            return False
        _reject_declared(name, stored.labels.get(_DECLARED_BY))
        await self._caller.call("DeleteSchedule", self._request_for(name, namespace, if_exists=True))
        return True

    async def _create(self, request: Message) -> Message:
        try:
            return await self._caller.call("CreateSchedule", request)
        except SwimError as error:
            # A node before version 0.8 ignores the job, and so misses the document.
            if request.HasField("job") and "The document is empty" in error.message:
                raise SwimError("MEMBER_TOO_OLD", "The node is too old to schedule a job. Upgrade nodes before clients.") from None
            raise

    async def _replace(self, request: Message, named_headers: Mapping[str, object]) -> Message:
        request.replace = request.dry_run = True
        if unnamed := _unnamed_changes(await self._create(request), named_headers):
            problem = f"The schedule {request.name!r} wasn't changed, because it is stored with other values for the headers {unnamed}."
            raise SwimError("SCHEDULE_HEADERS_DIFFER", f"{problem} {_NAME_HEADERS}")
        request.dry_run = False
        saved = await self._create(request)
        # Another caller may have saved the schedule since the check. The old values can't be restored, because no node reveals them.
        if unnamed := _unnamed_changes(saved, named_headers):
            problem = f"Replacing the schedule {request.name!r} changed the headers {unnamed}."
            try:
                await self.pause(request.name, request.namespace)
                remedy = "It is now paused. Set it again, and then resume it."
            except SwimError as error:
                remedy = f"Set it again now, because it couldn't be paused ({error.code})."
            raise SwimError("SCHEDULE_HEADERS_DIFFER", f"{problem} {remedy} {_NAME_HEADERS}")
        return saved

    async def _declarer_of(self, name: str, namespace: str) -> str | None:
        """An application may declare a schedule that it hasn't saved yet."""
        if (stored := await self._read(name, namespace)) is not None:
            return str(stored.labels[_DECLARED_BY]) if _DECLARED_BY in stored.labels else None
        declared = await self._caller.call("ListDeclarations", ListDeclarationsRequest(namespace=namespace))
        return next((each.application for each in declared.schedules if each.name == name), None)

    async def _read(self, name: str, namespace: str | None) -> Message | None:
        return await call_unless_missing(self._caller, "GetSchedule", self._request_for(name, namespace))

    def _request_for(self, name: str, namespace: str | None, if_exists: bool = False) -> Message:
        return ScheduleRequest(namespace=self._or_default(namespace), name=check_text(name, "The name of a schedule"), if_exists=if_exists)

    def _or_default(self, namespace: str | None) -> str:
        return self.namespace if namespace is None else namespace


def _unnamed_changes(schedule: Message, named_headers: Mapping[str, object]) -> str:
    """A header that the call doesn't name comes from the caller's context or is missing there, so the runs could get another tenant."""
    # Swim's own headers and those of a trace don't say whose work it is.
    harmless = (*named_headers, "traceparent", "tracestate")
    return ", ".join(name for name in schedule.changed_headers if name not in harmless and not name.startswith("swim-"))


def _reject_declared(name: str, application: str | None) -> None:
    if application is not None:
        problem = f"The schedule {name!r} belongs to the code of the application {application!r}, which would undo this change."
        raise SwimError("SCHEDULE_DECLARED", f"{problem} Choose another name, or change the declaration.")


def _info_of(schedule: Message) -> ScheduleInfo:
    return ScheduleInfo(
        name=schedule.name,
        job_name=schedule.workflow_name,
        cron=schedule.cron,
        zone=schedule.time_zone,
        description=schedule.description,
        paused=schedule.paused,
        next_run_at=datetime.fromisoformat(schedule.next_ticks[0]) if schedule.next_ticks else None,
        last_run_id=schedule.last_run_id or None,
        last_run_at=time_of(schedule.last_run_unix_ms),
        problem=schedule.problem or None,
    )
