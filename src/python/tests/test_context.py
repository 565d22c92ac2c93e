"""A Context that a unit test creates records what the handler reports."""

import unittest

from swim_orchestrator import Cancelled, Context, handler
from swim_orchestrator._outbox import Outbox


@handler("reports:export")
def export(job: Context, pages: int) -> None:
    for page in range(job.last_checkpoint or 0, pages):
        job.raise_if_cancelled()
        job.log(f"Page {page}")
        job.checkpoint(page + 1)
        job.progress((page + 1) / pages)


class ContextTests(unittest.TestCase):
    def test_a_handler_can_be_cancelled_at_a_checkpoint(self) -> None:
        job = Context(last_checkpoint=1)
        job.simulate_cancellation("TIMEOUT", after_checkpoints=2)
        with self.assertRaisesRegex(Cancelled, "TIMEOUT"):
            export(job, pages=4)
        self.assertEqual([("info", "Page 1"), ("info", "Page 2")], job.logs)
        self.assertEqual(([2, 3], [(0.5, ""), (0.75, "")]), (job.checkpoints, job.progress_reports))

    def test_a_real_attempt_cannot_be_cancelled_that_way(self) -> None:
        with self.assertRaisesRegex(AttributeError, "unit test"):
            Context(_outbox=Outbox()).simulate_cancellation()
