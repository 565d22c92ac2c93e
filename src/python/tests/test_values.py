"""Serialization, and the mapping of arguments to parameters."""

from __future__ import annotations

import json
import math
import tempfile
import unittest
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from enum import IntFlag
from pathlib import Path
from typing import TYPE_CHECKING, Any, Literal

from swim_orchestrator import Context, handler
from swim_orchestrator._documents import fields_of_workflow
from swim_orchestrator._json_reader import read_json
from swim_orchestrator._json_values import Mismatch
from swim_orchestrator._json_writer import write_json

if TYPE_CHECKING:
    from fractions import Fraction


@handler("shop:ship", rate="1/s", rate_by="order_id")
def ship(job: Context, order: Order | None) -> None: ...


@handler("shop:pay")
def pay(job: Context, order_id: int, note: str | None, tip: float | None = None, currency: str = "EUR") -> None: ...


@dataclass
class Order:
    order_id: int
    price: Decimal = Decimal(0)
    parts: list[Order] | None = None


@dataclass
class Discounted(Order):
    percent: int = 0


@dataclass
class Share:
    part: Fraction


class Access(IntFlag):
    READ = 1
    WRITE = 2


class ValueTests(unittest.TestCase):
    def test_values_that_nodes_reject_become_strings(self) -> None:
        written = write_json([math.nan, math.inf, 1e308, 1e307, 0.0, "\U0001f600"], "value")
        self.assertEqual(["NaN", "Infinity", 1e308, 1e307, 0.0, "\U0001f600"], json.loads(written.encode()))
        with self.assertRaisesRegex(TypeError, "half of a surrogate pair"):
            write_json(["a\ud800b"], "value")

    def test_formats_of_dotnet_are_read(self) -> None:
        self.assertEqual(datetime(2030, 1, 2, 3, 4, 5, 123456, UTC), read_json('"2030-01-02T03:04:05.1234567Z"', datetime, "value"))
        self.assertEqual(timedelta(days=2, seconds=1.5), read_json('"2.00:00:01.5000000"', timedelta, "value"))

    def test_a_number_without_a_hint_keeps_its_digits(self) -> None:
        for hint in [Any, list]:
            self.assertEqual([0.1, Decimal("1234567890123456.78")], read_json("[0.1,1234567890123456.78]", hint, "value"))

    def test_an_integer_is_read_in_any_notation(self) -> None:
        for text in ["3", "3.0", "0.3E1"]:
            for hint, expected in [(int, 3), (Literal[3], 3), (Access, Access.READ | Access.WRITE)]:
                self.assertIs(expected, read_json(text, hint, "value"))
        for text, hint in [("3.5", Literal[3]), ("1.0", Literal[True]), ("1.5", Access)]:
            with self.assertRaises(Mismatch):
                read_json(text, hint, "value")

    def test_keys_that_would_merge_are_rejected(self) -> None:
        with self.assertRaisesRegex(TypeError, "two keys"):
            write_json({1: "a", "1": "b"}, "value")
        with self.assertRaisesRegex(Mismatch, "two keys"):
            read_json('{"1": "a", "01": "b"}', dict[int, str], "value")

    def test_a_document_is_read_in_the_encoding_of_its_byte_order_mark(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, "order.yaml")
            for encoding in ["utf-8", "utf-8-sig", "utf-16", "utf-32"]:
                path.write_text("name: caf\u00e9\n", encoding)
                self.assertEqual("name: caf\u00e9\n", fields_of_workflow(path, None)["document"])
            path.write_text("name: caf\u00e9\n", "cp1252")
            with self.assertRaisesRegex(ValueError, r"order\.yaml .* Save the file as UTF-8"):
                fields_of_workflow(path, None)

    def test_an_unwritable_value_is_located(self) -> None:
        with self.assertRaisesRegex(TypeError, r"input\['a'\]\[1\] has the type object"):
            write_json({"a": [1, object()]}, "input")


class ArgumentTests(unittest.TestCase):
    def test_camel_case_names_match_and_optional_ones_can_be_absent(self) -> None:
        self.assertEqual({"order_id": 7, "note": None, "tip": 0.5}, pay._parameters.read('{"orderId": 7, "TIP": 0.5}'))

    def test_a_mismatch_names_the_argument_and_what_is_expected(self) -> None:
        with self.assertRaisesRegex(Mismatch, r"shop:pay: the argument order_id is missing\. It takes order_id \(int\), note"):
            pay._parameters.read("{}")
        with self.assertRaisesRegex(Mismatch, r"order\.parts\[0\]\.order_id is a string, which is not a valid int"):
            ship._parameters.read('{"orderId": 1, "parts": [{"orderId": "x"}]}')

    def test_an_unknown_argument_is_reported_once(self) -> None:
        with self.assertLogs("swim_orchestrator") as logs:
            for _ in range(2):
                self.assertEqual({"order_id": 7, "note": None, "tip": 1}, pay._parameters.read('{"order_id": 7, "tip": 1, "count": 3}'))
        self.assertEqual(1, len(logs.output))
        self.assertIn("'count'", logs.output[0])

    def test_a_renamed_parameter_or_field_is_rejected(self) -> None:
        with self.assertRaisesRegex(Mismatch, "nothing reads the stored member 'money', while the argument currency gets no value"):
            pay._parameters.read('{"order_id": 7, "note": null, "tip": 1, "money": "USD"}')
        for text in ['{"order_id": 1, "cost": 5}', '{"order_id": 1, "price": 1, "parts": [{"order_id": 2, "cost": 5}]}']:
            with self.subTest(text), self.assertRaisesRegex(Mismatch, r"'cost', while .*\.price gets no value"):
                ship._parameters.read(text)

    def test_a_document_may_pass_more_than_a_handler_reads(self) -> None:
        with self.assertLogs("swim_orchestrator"):
            self.assertEqual({"order": Order(1)}, ship._parameters.read('{"order_id": 1, "a": 1, "b": 2, "c": 3}', in_part=True))

    def test_a_subclass_that_would_lose_data_is_rejected(self) -> None:
        for order in [Discounted(1, percent=20), Order(1, parts=[Discounted(2)])]:
            with self.subTest(order), self.assertRaisesRegex(TypeError, "is a Discounted, but would be read as Order, and lose percent"):
                ship.bind(order)

    def test_a_union_reads_a_subclass_with_all_of_its_data(self) -> None:
        for order in [Order(1), Discounted(1, percent=20)]:
            self.assertEqual(order, read_json(write_json(order, "order"), Order | Discounted, "order"))

    def test_a_single_record_is_read_in_every_form(self) -> None:
        for text in ['{"orderId":1}', '{"order":{"order_id":1}}', '{"swim-value":{"orderId":1}}', '{"orderId":1,"swim-null":false}']:
            with self.subTest(text):
                self.assertEqual({"order": Order(1)}, ship._parameters.read(text))
        self.assertEqual({"order": None}, ship._parameters.read('{"swim-null": true}'))

    def test_a_single_record_is_sent_as_its_fields(self) -> None:
        self.assertEqual({"order_id": 1, "price": 0, "parts": None}, ship.bind(Order(1)).arguments)
        self.assertEqual({"swim-value": None}, ship.bind(None).arguments)

    def test_a_limit_covers_every_spelling_of_its_argument(self) -> None:
        [(_, task)] = ship._declare()
        self.assertEqual("order_id|orderid", task.limits.rate_by)

    def test_an_unresolvable_hint_stops_the_worker_and_the_caller(self) -> None:
        def argument(job: Context, share: Fraction) -> None: ...
        def nested(job: Context, parts: list[Share]) -> None: ...
        def result(job: Context) -> Fraction: ...

        for function in [argument, nested, result]:
            with self.subTest(function.__name__), self.assertRaisesRegex(TypeError, "can't be resolved: name 'Fraction'"):
                list(handler("a:b")(function)._declare())
        with self.assertRaisesRegex(TypeError, "the parameter share of a:b can't be resolved"):
            handler("a:b")(argument).bind(1)

    def test_extra_arguments_are_checked_with_their_hint(self) -> None:
        def collect(job: Context, **amounts: int) -> None: ...

        with self.assertRaisesRegex(TypeError, "the argument tip is a number, which is not a valid int"):
            handler("a:b")(collect).bind(tip=0.5)

    def test_mistakes_in_a_declaration_are_explained(self) -> None:
        with self.assertRaisesRegex(TypeError, "must be the Context"):
            handler("a:b")(lambda to: None)
        with self.assertRaisesRegex(ValueError, "rate_by is 'tenant', which is not an argument"):
            list(handler("a:b", rate="1/s", rate_by="tenant")(lambda job, to: None)._declare())
        with self.assertRaisesRegex(ValueError, "Write pool:task"):
            handler("send")
