"""A value arrives equal to what was sent, or is rejected. Each case runs over dataclasses and, if it is installed, Pydantic 2."""

import dataclasses
import json
import math
import random
import unittest
from collections.abc import Callable
from datetime import UTC, date, datetime, time, timedelta, timezone, tzinfo
from decimal import Decimal
from enum import Enum, Flag, IntEnum, auto
from ipaddress import IPv4Address
from pathlib import Path
from typing import Annotated, Any, Generic, Literal, NamedTuple, NotRequired, TypedDict, TypeVar
from uuid import UUID, uuid4

from swim_orchestrator import Context, JobRequest, handler
from swim_orchestrator._json_reader import read_json
from swim_orchestrator._json_values import Mismatch
from swim_orchestrator._json_writer import write_json
from swim_orchestrator._lost_data import reject_lost_data
from swim_orchestrator._requests import submit_request

try:
    import pydantic
    from pydantic import RootModel
    from typing_extensions import TypedDict
except ImportError:
    RootModel = None

T = TypeVar("T")
CONSTRUCTED: list[object] = []


class Status(Enum):
    IN_TRANSIT = "transit"


class Priority(Enum):
    LOW = auto()
    NORMAL = auto()


class Counted(IntEnum):
    LOW = auto()
    NORMAL = auto()


class Numbered(IntEnum):
    LOW = 1
    NORMAL = 2


class Access(Flag):
    READ = auto()
    WRITE = auto()


class Point(NamedTuple):
    x: int
    y: int


class Extra(TypedDict):
    gift: bool
    text: NotRequired[str]


class Plan(TypedDict):
    gift: bool
    dry_run: bool


@dataclasses.dataclass
class Page(Generic[T]):
    items: list[T]


@dataclasses.dataclass
class Prices(Page[Decimal]):
    seen: int = dataclasses.field(default=0, init=False)


@dataclasses.dataclass
class Negation:
    operand: "Negation | Square | None"
    kind: Literal["negation"] = "negation"


@dataclasses.dataclass
class Square:
    operand: "Negation | Square | None"
    kind: Literal["square"] = "square"


@dataclasses.dataclass
class Folder:
    child: "Folder | Archive | None"
    name: str = ""

    def __post_init__(self) -> None:
        CONSTRUCTED.append(self)


@dataclasses.dataclass
class Archive:
    child: "Folder | Archive | None"
    level: int = 0

    def __post_init__(self) -> None:
        if self.child:
            self.child.is_archived = True


class Seasonal(tzinfo):
    """Behaves like ZoneInfo("Europe/Paris"), without the need for a time zone database."""

    def utcoffset(self, moment: datetime | None) -> timedelta | None:
        return None if moment is None else timedelta(hours=2 if 3 < moment.month < 11 else 1)


CASES: list[tuple[Any, Any]] = [
    (Decimal, Decimal("12345678901234567890.123456789")),
    (int, 10**400),
    (float, -math.inf),
    (float, 1.7976931348623157e308),
    (float, 5e-324),
    (datetime, datetime(2030, 1, 2, 3, 4, 5, 6, UTC)),
    (date, date(2030, 1, 2)),
    (timedelta, -timedelta(days=1, seconds=3723, microseconds=500)),
    (UUID, UUID(int=7)),
    (Path, Path("a/b")),
    (bytes, b"\0\xff"),
    (bytes, b"abcd"),
    (Status, Status.IN_TRANSIT),
    (Priority, Priority.LOW),
    (Counted, Counted.LOW),
    (Numbered, Numbered.LOW),
    (Access, Access.READ | Access.WRITE),
    (Point, Point(1, 2)),
    (Extra, {"gift": True}),
    (Extra | Plan, {"gift": True, "dry_run": True}),
    (Page[Decimal], Page([Decimal("0.1")])),
    (dict[int, set[str]], {1: {"a", "b"}}),
    (dict[Priority, bytes], {Priority.NORMAL: b"a"}),
    (tuple[int, str], (1, "a")),
    (int | str, "7"),
    (list[int] | list[str], ["7"]),
    (datetime | date, date(2030, 1, 2)),
    (date | datetime, datetime(2030, 1, 2)),
    (Literal["a", 1], 1),
    (dict, {"a": [0.1]}),
]

SCALARS: dict[Any, Callable[[random.Random], object]] = {
    bool: lambda rng: rng.random() < 0.5,
    int: lambda rng: rng.randint(-9, 9) * 10 ** rng.choice([0, 17, 320]),
    float: lambda rng: rng.uniform(-1, 1) * 10.0 ** rng.choice([0, -300, 308]),
    str: lambda rng: rng.choice(["", "7", "abcd", "NaN", "2030-01-02", "LOW", 'a"\\\0\U0001f600']),
    Decimal: lambda rng: Decimal(f"{rng.getrandbits(rng.choice([4, 90]))}e{rng.randint(-25, 2)}"),
    bytes: lambda rng: rng.randbytes(rng.randrange(7)),
    date: lambda rng: date.fromordinal(rng.randint(1, 3_000_000)),
    datetime: lambda rng: datetime(2030, 1, 2, microsecond=rng.randrange(3), tzinfo=rng.choice([None, timezone(timedelta(minutes=-90))])),
    time: lambda rng: time(rng.randrange(24), 2, 3),
    timedelta: lambda rng: timedelta(microseconds=rng.randint(-9, 9) * 7 ** rng.randrange(20)),
    UUID: lambda rng: UUID(int=rng.getrandbits(128)),
    Priority: lambda rng: rng.choice(list(Priority)),
    Numbered: lambda rng: rng.choice(list(Numbered)),
}


def handler_of(hint: Any, *, is_alone: bool = True) -> Any:
    """Returns a handler with the parameter 'value'. If that is the only one, a record's fields are separate arguments."""
    def alone(job: Context, value: hint) -> None: ...
    def accompanied(job: Context, value: hint, other: int = 0) -> None: ...
    return handler("a:b")(alone if is_alone else accompanied)


def as_stored(text: str) -> str:
    """Sorts the keys and drops the trailing zeros of numbers, as a node does."""
    def number(digits: str) -> Decimal:
        return Decimal(digits if "e" in digits.lower() else digits.rstrip("0").rstrip("."))
    return write_json(json.loads(text, parse_float=number, object_pairs_hook=lambda pairs: dict(sorted(pairs))), "stored")


def send(hint: Any, value: object, *, is_alone: bool = True) -> Any:
    target = handler_of(hint, is_alone=is_alone)
    return target._parameters.read(as_stored(JobRequest(target.bind(value))._message.arguments_json))["value"]


class DataclassTests(unittest.TestCase):
    def record(self, name: str, /, **fields: Any) -> Any:
        """Defines a record. A field is a hint, or a hint with a default."""
        return dataclasses.make_dataclass(name, [(key, *one) if type(one) is tuple else (key, one) for key, one in fields.items()])

    def test_values_round_trip_at_every_depth(self) -> None:
        for hint, value in CASES:
            inner = self.record("Inner", item=hint)
            outer = self.record("Outer", parts=list[inner], item=hint)
            sent = outer(parts=[inner(item=value)], item=value)
            for is_alone in [True, False]:
                with self.subTest(hint=hint, is_alone=is_alone):
                    received = send(outer, sent, is_alone=is_alone)
                    self.assertEqual(sent, received)
                    for item in [received.item, received.parts[0].item, send(hint, value, is_alone=is_alone)]:
                        self.assertEqual((type(value), value), (type(item), item))
                    self.assertEqual(write_json({"item": value}, "value"), write_json(inner(item=value), "value"))

    def test_what_other_languages_write_is_read(self) -> None:
        line = self.record("Line", data=bytes, wait=timedelta, status=Status, note=str | None, unit_price=(Decimal, Decimal(0)))
        text = '{"lines":[{"data":"aGVsbG8=","wait":"1.02:00:00","status":"InTransit","unitPrice":1234567890123456.78}]}'
        price = Decimal("1234567890123456.78")
        expected = line(data=b"hello", wait=timedelta(hours=26), status=Status.IN_TRANSIT, note=None, unit_price=price)
        self.assertEqual([expected], read_json(text, self.record("Order", lines=list[line]), "value").lines)

    def test_wrong_types_are_rejected(self) -> None:
        cases = [(int, "true"), (int, "1.5"), (int, '"NaN"'), (str, "1"), (bool, "1"), (list[str], '"ab"'), (Point, "null"), (date, "0")]
        for hint, text in [*cases, (Numbered, "true"), (Numbered, "0")]:
            with self.subTest(hint=hint, text=text), self.assertRaises(Mismatch):
                read_json(f'{{"item":{text}}}', self.record("Box", item=hint), "value")

    def test_a_renamed_field_is_rejected(self) -> None:
        order = self.record("Order", lines=list[self.record("Line", price=(int, 0))])
        with self.assertRaisesRegex(Mismatch, r"'cost', while value\.lines\[0\]\.price gets no value"):
            read_json('{"lines":[{"cost":5}]}', order, "value")

    def test_a_number_is_read_only_by_an_enum_that_declares_its_numbers(self) -> None:
        self.assertEqual('["LOW","LOW",1,2]', write_json([Priority.LOW, Counted.LOW, Numbered.LOW, Access.WRITE], "value"))
        for kind in [Priority, Counted, Numbered]:
            self.assertIs(kind.NORMAL, read_json('{"item":"Normal"}', self.record("Box", item=kind), "value").item)
        for kind in [Priority, Counted, IntEnum("Generated", "LOW NORMAL")]:
            with self.subTest(kind), self.assertRaisesRegex(Mismatch, r"\.NET counts from 0"):
                read_json('{"item":1}', self.record("Box", item=kind), "value")
        for member in [Numbered.LOW, IntEnum("FromZero", "LOW NORMAL", start=0).NORMAL]:
            self.assertIs(member, read_json('{"item":1}', self.record("Box", item=type(member)), "value").item)

    def test_a_union_reads_the_member_that_uses_every_field(self) -> None:
        charge, refund = self.record("Charge", cents=int), self.record("Refund", cents=int, reason=(str, ""))
        for hint in [charge | refund, refund | charge]:
            for sent in [charge(cents=1), refund(cents=1), refund(cents=1, reason="damaged")]:
                self.assertEqual(sent, send(hint, sent))
        self.assertEqual([refund(cents=1)], send(list[charge] | list[refund], [refund(cents=1)]))

    def test_a_union_whose_members_look_the_same_is_rejected(self) -> None:
        charge, refund = self.record("Charge", cents=int), self.record("Refund", cents=int)
        for hint in [charge | refund, bytes | str, str | datetime, float | Decimal, Status | str]:
            with self.subTest(hint), self.assertRaisesRegex(TypeError, "look the same in JSON"):
                list(handler_of(self.record("Box", items=list[hint]))._declare())
        with self.assertRaisesRegex(Mismatch, "can be read as both time and timedelta"):
            read_json('"01:02:03"', time | timedelta, "value")
        credit, debit = (self.record("Entry", cents=int, kind=(Literal[name], name)) for name in ["credit", "debit"])
        self.assertEqual(debit(cents=1), send(credit | debit, debit(cents=1)))

    def test_a_value_that_would_change_is_rejected(self) -> None:
        box, twin = self.record("Box", item=Any), self.record("Twin", item=Any)
        values = [Decimal("0.1"), date(2030, 1, 2), b"a", {1: "a"}, {"a"}, math.nan, Status.IN_TRANSIT, Point(1, 2)]
        cases = [(box, twin(item=1)), (list[box], [{"item": 1, "more": 2}]), (bytes, "abcd"), (float, 2**53 + 1), (set[int], [1, 1])]
        for hint, value in [*cases, *((box, box(item=[value])) for value in values)]:
            with self.subTest(value):
                self.assertRaises(TypeError, send, hint, value)
                self.assertRaises(TypeError, reject_lost_data, value, hint, "The result")

    def test_plain_values_can_stand_in_for_typed_ones(self) -> None:
        order = self.record("Order", order_id=int, amount=Decimal, due=date)
        expected, plain = order(order_id=7, amount=Decimal("0.1"), due=date(2030, 1, 2)), {"orderId": 7, "amount": 0.1, "due": "2030-01-02"}
        self.assertEqual(expected, send(order, plain))
        self.assertEqual([expected], send(list[order], (plain,)))
        with self.assertRaisesRegex(TypeError, "due is a string, which is not a valid date"):
            JobRequest(handler_of(order), plain | {"due": "soon"})

    def test_a_time_zone_with_rules_is_rejected(self) -> None:
        with self.assertRaisesRegex(TypeError, r"payload\['at'\] has the time zone"):
            write_json(self.record("Meeting", at=datetime)(at=datetime(2030, 1, 2, tzinfo=Seasonal())), "payload")

    def test_random_values_arrive_equal_and_only_unions_are_rejected(self) -> None:
        for seed in range(300):
            rng, unions = random.Random(seed), []
            hint, generate = self._random_type(rng, 3, unions)
            sent = generate(rng)
            with self.subTest(seed=seed, hint=hint):
                try:
                    received = send(hint, sent, is_alone=seed % 2 == 0)
                except TypeError:
                    if not unions:
                        raise
                else:
                    self.assertEqual(sent, received)

    def _random_type(self, rng: random.Random, depth: int, unions: list[Any]) -> tuple[Any, Callable[[random.Random], object]]:
        if depth == 0 or rng.random() < 0.2:
            return rng.choice(list(SCALARS.items()))
        (first, one), (second, other) = (self._random_type(rng, depth - 1, unions) for _ in range(2))
        match rng.randrange(7):
            case 0:
                return list[first], lambda rng: [one(rng) for _ in range(rng.randrange(3))]
            case 1:
                return dict[str, first], lambda rng: {key: one(rng) for key in "ba"}
            case 2:
                return tuple[first, second], lambda rng: (one(rng), other(rng))
            case 3:
                return first | None, lambda rng: rng.choice([None, one(rng)])
            case 4:
                unions.append(first | second)
                return first | second, lambda rng: rng.choice([one, other])(rng)
            case _:
                record = self.record("Record", first_part=first, second=second)
                return record, lambda rng: record(first_part=one(rng), second=other(rng))


class OtherValueTests(unittest.TestCase):
    def test_inherited_type_arguments_and_fields_outside_of_the_constructor_arrive(self) -> None:
        sent = Prices([Decimal("0.1")])
        sent.seen = 5
        self.assertEqual(sent, send(Prices, sent))

    def test_a_constructor_that_changes_its_own_output_is_rejected(self) -> None:
        @dataclasses.dataclass
        class Gross:
            cents: int

            def __post_init__(self) -> None:
                self.cents *= 2

        with self.assertRaisesRegex(TypeError, r"value\.cents would arrive with another value"):
            send(Gross, Gross(1))
        self.assertEqual(Gross(1), send(Gross, {"cents": 1}))

    def test_a_deep_tree_of_tagged_records_is_read_in_linear_time(self) -> None:
        tree = None
        for _ in range(20):
            tree = Negation(Square(tree))
        self.assertEqual(tree, send(Negation, tree))

    def test_a_deep_tree_of_untagged_records_is_read_without_repeated_trials(self) -> None:
        depth = 16
        CONSTRUCTED.clear()
        folder = read_json('{"name":"a","child":' * depth + "null" + "}" * depth, Folder | Archive, "value")
        self.assertLessEqual(len(CONSTRUCTED), depth**2)
        for _ in range(depth):
            self.assertEqual((Folder, False), (type(folder), hasattr(folder, "is_archived")))
            folder = folder.child
        with self.assertRaisesRegex(Mismatch, "is an object, which is not a valid"):
            read_json('{"child":' * 60 + "7" + "}" * 60, Folder | Archive, "value")

    def test_a_checkpoint_must_be_plain_json(self) -> None:
        job = Context()
        job.checkpoint({"pages": (1, 2.5)})
        with self.assertRaisesRegex(TypeError, r"checkpoint\['total'\] has the type Decimal, but would arrive as float"):
            job.checkpoint({"total": Decimal("0.1")})
        self.assertEqual({"pages": [1, 2.5]}, job.last_checkpoint)


@unittest.skipUnless(RootModel, "needs Pydantic 2")
class ModelTests(DataclassTests):
    def record(self, name: str, /, **fields: Any) -> Any:
        declared = {key: one if type(one) is tuple else (one, ...) for key, one in fields.items()}
        return pydantic.create_model(name, __config__={"ser_json_bytes": "base64"}, **declared)

    def test_unset_fields_stay_unset_and_keep_their_values(self) -> None:
        class Address(pydantic.BaseModel, extra="allow"):
            city: str = "Bonn"
            zip_code: str | None = pydantic.Field(None, alias="zip")

        class Patch(pydantic.BaseModel, extra="forbid", frozen=True):
            id: UUID = pydantic.Field(default_factory=uuid4)
            name: str | None = None
            note: str | None = None
            homes: dict[str, list[Address | int]] = {}

        sent = Patch(note=None, homes={"a": [Address(city="Bonn"), Address(zip="1", floor=2)]})
        for is_alone in [True, False]:
            with self.subTest(is_alone), self.assertNoLogs("swim_orchestrator"):
                received = send(Patch, sent, is_alone=is_alone)
                self.assertEqual(sent, received)
                self.assertEqual(sent.model_dump(exclude_unset=True), received.model_dump(exclude_unset=True))
        stored = JobRequest(handler_of(Patch), Patch(note=None))._message.arguments_json
        self.assertEqual({"note"}, handler_of(Patch)._parameters.read(stored)["value"].model_fields_set)
        self.assertEqual(list(Patch.model_fields), list(handler_of(dict)._parameters.read(f'{{"value":{stored}}}')["value"]))

    def test_only_a_python_handler_is_told_which_fields_are_unset(self) -> None:
        line = self.record("Line", qty=(int, 1))
        self.assertEqual('{"qty":1,"swim-unset":["qty"]}', JobRequest(handler_of(line), line())._message.arguments_json)
        self.assertEqual('{"qty":1}', JobRequest("a:b", line())._message.arguments_json)
        self.assertEqual('{"qty":1}', write_json(line(), "The result"))

    def test_a_closed_input_schema_accepts_the_list_of_unset_fields(self) -> None:
        class Line(pydantic.BaseModel, extra="forbid"):
            qty: int = 1

        schema = self.record("Order", lines=list[Line]).model_json_schema()
        [(_, task)] = handler("a:b", input_schema=schema)(lambda job, lines: None)._declare()
        self.assertEqual(["qty", "swim-unset"], list(json.loads(task.input_schema_json)["$defs"]["Line"]["properties"]))
        self.assertEqual(["qty"], list(schema["$defs"]["Line"]["properties"]))

    def test_bytes_are_read_only_if_the_model_declares_base64(self) -> None:
        attachment = dataclasses.make_dataclass("Attachment", [("data", bytes)])
        for hint in [bytes, list[bytes] | None, attachment]:
            with self.subTest(hint), self.assertRaisesRegex(TypeError, r"Mail\.body has bytes.*ser_json_bytes='base64'"):
                list(handler_of(list[pydantic.create_model("Mail", body=(hint, ...))])._declare())
        file = self.record("File", data=bytes)
        mail = pydantic.create_model("Mail", file=(file, ...), key=(pydantic.SecretBytes, ...))
        sent = mail(file=file(data=b"abcd"), key=b"abcd")
        self.assertEqual(sent, send(mail, sent))
        with self.assertRaisesRegex(Mismatch, "data is a string, which is not a valid bytes"):
            read_json('{"data":"hello"}', file, "value")

    def test_a_secret_arrives_and_is_marked(self) -> None:
        user = self.record("User", password=pydantic.SecretStr, keys=list[pydantic.SecretBytes], name=str)
        sent = user(password="tulip", keys=[b"\xff"], name="ada")
        self.assertEqual(sent, send(user, sent))
        [(_, task)] = handler_of(user)._declare()
        self.assertLessEqual({"password", "keys"}, set(task.sensitive))
        for request in [JobRequest("a:b", sent)._message, submit_request("tasks: []", {"user": sent}, {}, "")]:
            self.assertEqual("keys,password", request.headers["swim-sensitive"])
        self.assertEqual("*", submit_request("tasks: []", sent.password, {}, "").headers["swim-sensitive"])

    def test_a_returned_secret_is_marked(self) -> None:
        def issue(job: Context) -> pydantic.SecretStr: ...

        self.assertEqual(["*"], handler("a:b")(issue)._sensitive_paths)

    def test_a_secret_is_rejected_where_it_would_be_shown_or_lost(self) -> None:
        secret = pydantic.SecretStr("tulip")
        self.assertRaises(TypeError, write_json, {"token": secret}, "payload")
        self.assertRaises(TypeError, reject_lost_data, {"token": secret}, dict[str, str], "The result")
        self.assertRaises(Mismatch, read_json, '"**********"', pydantic.SecretStr, "value")
        hosts = self.record("Hosts", tokens=dict[IPv4Address, pydantic.SecretStr])
        self.assertRaises(TypeError, JobRequest, "a:b", hosts(tokens={"192.0.2.1": secret}))

    def test_an_error_does_not_quote_the_value(self) -> None:
        with self.assertRaisesRegex(Mismatch, "code: String should have at most 2 characters$"):
            read_json('{"code":"tulip"}', self.record("Box", code=Annotated[str, pydantic.Field(max_length=2)]), "value")

    def test_an_excluded_value_is_neither_sent_nor_dropped(self) -> None:
        login = self.record("Login", token=(str, pydantic.Field("", exclude=True)))
        self.assertEqual("{}", write_json(login(), "value"))
        with self.assertRaisesRegex(TypeError, r"Login\.token, which has exclude=True"):
            send(login, login(token="t"))

    def test_a_mark_covers_the_aliases_of_its_field(self) -> None:
        login = self.record("Login", token=(str, pydantic.Field(validation_alias="t")))

        def log_in(job: Context, login: login) -> None: ...

        self.assertEqual(["token", "t"], handler("a:b", sensitive=["token"])(log_in)._sensitive_paths)

    def test_the_features_of_models_round_trip(self) -> None:
        class Strict(pydantic.BaseModel, strict=True, extra="forbid"):
            id: UUID
            at: pydantic.AwareDatetime
            qty: int = pydantic.Field(1, validation_alias="quantity", serialization_alias="count")

            @pydantic.computed_field
            def total(self) -> int:
                return self.qty * 2

        class Custom(pydantic.BaseModel, extra="allow"):
            url: pydantic.HttpUrl
            body: pydantic.Json[list[int]]
            data: pydantic.Base64Bytes
            day: Annotated[date, pydantic.BeforeValidator(lambda text: date.fromisoformat(text))]
            price: Annotated[
                Decimal,
                pydantic.PlainSerializer(lambda price: int(price * 100)),
                pydantic.BeforeValidator(lambda price: Decimal(price) / 100 if isinstance(price, int) else price),
            ]

        class Box(pydantic.BaseModel, Generic[T]):
            item: T

        class Chunks(RootModel[list[bytes]], ser_json_bytes="base64"):
            pass

        for sent in [
            Strict(id=UUID(int=7), at=datetime(2030, 1, 2, tzinfo=UTC), quantity=5),
            Custom(url="https://example.org", body="[1]", data=b"YQ==", day="2030-01-02", price=Decimal("2.5"), more=1),
            Box[Decimal](item=Decimal("0.1")),
            Chunks([b"\xff"]),
            RootModel[dict[str, date]]({"a": date(2030, 1, 2)}),
        ]:
            with self.subTest(sent), self.assertNoLogs("swim_orchestrator"):
                self.assertEqual(sent, send(type(sent), sent))

    def test_jobs_in_the_format_of_pydantic_are_read(self) -> None:
        inner = self.record("Inner", wait=timedelta | None, data=bytes, price=Decimal, at=datetime, status=Status, level=Numbered)
        outer = self.record("Outer", parts=(list[inner], pydantic.Field(alias="Items")))
        at = datetime(2030, 1, 2, tzinfo=UTC)
        sent = outer(Items=[inner(wait=timedelta(hours=26), data=b"\xfb\xff", price="0.1", at=at, status="transit", level=1)])
        self.assertEqual(sent, handler_of(outer)._parameters.read(sent.model_dump_json(by_alias=True))["value"])
