"""Handlers declare their sensitive members."""

import unittest
from dataclasses import dataclass
from typing import Any

from swim_orchestrator import Context, JobRequest, handler

_UNMARKED = "swim-unmarked-result"


@dataclass
class Card:
    number: str
    brand: str


def reset(job: Context, address: str, reset_token: str) -> list[Card] | None:
    return None


def store(job: Context, card: Card) -> None:
    pass


def forward(job: Context, address: str, body: dict[str, str]) -> None:
    pass


def replace(job: Context, number: str) -> Card:
    return Card(number, "Visa")


def _declared(function: Any, *sensitive: str) -> list[str]:
    [(_, task)] = handler("a:b", sensitive=sensitive)(function)._declare()
    return list(task.sensitive)


class SensitiveTests(unittest.TestCase):
    def test_a_name_is_rejected_only_if_it_can_match_nothing(self) -> None:
        self.assertEqual(_declared(reset, "resetToken", "number", "*"), ["resetToken", "number", "*"])
        self.assertEqual(_declared(forward, "token"), ["token", _UNMARKED])
        with self.assertRaisesRegex(ValueError, "sensitive has 'token'"):
            _declared(reset, "token")

    def test_the_only_parameter_is_marked_in_every_form_in_which_it_can_arrive(self) -> None:
        self.assertEqual(_declared(store, "card"), ["card", "swim-value", "number", "brand", _UNMARKED])
        self.assertEqual(_declared(store, "card.number"), ["card.number", "swim-value.number", "number", _UNMARKED])

    def test_a_result_is_unmarked_only_if_its_type_shows_that(self) -> None:
        self.assertIn(_UNMARKED, _declared(reset, "reset_token"))
        self.assertNotIn(_UNMARKED, _declared(replace, "number"))
        self.assertNotIn(_UNMARKED, _declared(lambda job, token: token, "token"))
        self.assertEqual(_declared(reset), [])

    def test_a_job_has_the_marks_of_its_handler_and_its_caller(self) -> None:
        call = handler("a:b", sensitive=["reset_token"])(reset).bind("ada", "8f3k")
        request = JobRequest(call, headers={"swim-sensitive": "address"})._finalize("")
        self.assertEqual(request.headers["swim-sensitive"], "address,reset_token")
