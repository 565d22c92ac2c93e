"""Plain lists and dictionaries take shortcuts, which must give the results and errors of the general code."""

import random
import unittest
from collections.abc import Callable
from decimal import Decimal
from typing import Any
from unittest import mock

from swim_orchestrator import _json_reader, _json_writer, _lost_data
from swim_orchestrator._json_reader import read_json
from swim_orchestrator._json_writer import write_json
from swim_orchestrator._lost_data import reject_lost_data

SCALARS = [
    None, True, 0, -7, 2**70, 10**305, 10**400, 0.25, -0.0, 1e22, 5e-324, float("nan"), float("inf"), "", 'é"\n', "\ud800", "7",
    Decimal("0.12345678901234567890123"), b"bytes", (1, 2),
]
HINTS = [
    Any, list, dict, list | None, list[Any], list[int], list[str], list[bool], list[float], list[dict], list[list[int]], dict[str, Any],
    dict[str, int], dict[int, Any], dict[str, list[str]], list[dict[str, Any]], list[int] | list[str],
]


def value_of(source: random.Random, levels: int) -> object:
    kind = source.randrange(3) if levels else 0
    if kind == 0:
        return source.choice(SCALARS)
    items = [value_of(source, levels - 1) for _ in range(source.randrange(3))]
    return items if kind == 1 else {source.choice(["a", "b", "é", "1", 1]): item for item in items}


def outcome_of(work: Callable[..., object], *arguments: object) -> str:
    try:
        return repr(work(*arguments))
    except (TypeError, ValueError) as error:
        return repr(error)


def send(value: object, hint: object) -> str:
    reject_lost_data(value, hint, "value")
    return write_json(value, "value")


def round_trip(value: object, hint: object) -> object:
    return read_json(write_json(value, "value"), hint, "value")


class PlainDataTests(unittest.TestCase):
    def test_the_shortcuts_change_no_result_and_no_error(self) -> None:
        source = random.Random(1)
        values = [value_of(source, 3) for _ in range(150)]

        def outcomes() -> list[str]:
            return [outcome_of(work, value, hint) for value in values for hint in HINTS for work in (send, round_trip)]

        with (
            mock.patch.object(_json_writer, "is_plain", lambda _: False),
            mock.patch.object(_lost_data, "is_plain", lambda _: False),
            mock.patch.object(_json_reader, "_are_plain", lambda *_: False),
        ):
            expected = outcomes()
        for actual, wanted in zip(outcomes(), expected, strict=True):
            self.assertEqual(actual, wanted)

    def test_plain_records_are_not_converted_one_by_one(self) -> None:
        lines = [{"id": number, "sku": f"sku-{number}", "price": number * 0.25} for number in range(200)]
        for hint in (list, list | None, list[dict], list[dict[str, Any]]):
            with (
                self.subTest(hint),
                mock.patch.object(_json_writer, "_write", wraps=_json_writer._write) as write,
                mock.patch.object(_json_reader, "_convert", wraps=_json_reader._convert) as convert,
            ):
                self.assertEqual(read_json(send(lines, hint), hint, "lines"), lines)
                self.assertLess(write.call_count + convert.call_count, 10)
