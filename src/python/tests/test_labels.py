"""Work that a handler submits inherits the labels of the running job."""

import unittest

from swim_orchestrator import Context
from swim_orchestrator._context import current
from swim_orchestrator._requests import submit_request


def _headers_of(headers: dict[str, str]) -> dict[str, str]:
    return dict(submit_request("tasks: []", None, {"headers": headers}, "").headers)


class LabelTests(unittest.TestCase):
    def test_the_labels_are_passed_on_even_if_the_headers_are_full(self) -> None:
        full = {"a": "x" * 4090}
        self.assertEqual(_headers_of({}), {})
        self.addCleanup(current.reset, current.set(Context(_labels="customer=42")))

        self.assertEqual(_headers_of({"b": "1"}), {"b": "1", "swim-labels": "customer=42"})
        self.assertEqual(_headers_of(full), {**full, "swim-labels": "customer=42"})
