"""Tests the outcomes of saving a schedule that a single node can't be made to produce."""

import unittest
from types import SimpleNamespace
from unittest.mock import AsyncMock

from swim_orchestrator import SwimError
from swim_orchestrator._failover import run_blocking
from swim_orchestrator._schedule_operations import ScheduleOperations
from swim_orchestrator._schedule_requests import job_schedule


def save(*answers):
    """Saves a job over a stored schedule. Returns the error, and the last method that was called."""
    caller = SimpleNamespace(call=AsyncMock(side_effect=[SimpleNamespace(labels={}), *answers]))
    try:
        run_blocking(ScheduleOperations(caller, "", print).save("digest", "@daily", job_schedule("mail:send", None, {}, ""), None))
    except SwimError as error:
        return error.code, caller.call.call_args.args[0]
    raise AssertionError("The call has succeeded.")


class ScheduleTests(unittest.TestCase):
    def test_a_schedule_is_paused_if_its_headers_have_changed_since_the_check(self):
        preview, saved = SimpleNamespace(changed_headers=[]), SimpleNamespace(changed_headers=["tenant"])
        self.assertEqual(save(SwimError("SCHEDULE_EXISTS", ""), preview, saved, None), ("SCHEDULE_HEADERS_DIFFER", "PauseSchedule"))

    def test_a_node_that_ignores_the_job_is_too_old(self):
        empty = SwimError("INVALID_ARGUMENT", "line 1, column 1: The document is empty: write a workflow.")
        self.assertEqual(save(empty), ("MEMBER_TOO_OLD", "CreateSchedule"))
