"""Tests what a worker tells its node about the arguments that limits depend on."""

import enum
import importlib.util
import json
import re
import unittest
import uuid
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from typing import Annotated, Any, Literal, NamedTuple, NewType, TypedDict

from swim_orchestrator import Context, handler


class Tier(enum.Enum):
    GOLD_PLUS = "gold+"


@dataclass
class Payout:
    account_id: int
    tier: Tier | None = Tier.GOLD_PLUS
    tags: set[int] = field(default_factory=set)
    nonce: uuid.UUID = field(default_factory=uuid.uuid4)


@dataclass
class Tree:
    children: "list[Tree]"


@dataclass
class Email:
    address: str

    def __post_init__(self):
        self.address = self.address.lower()


class Lenient(enum.Enum):
    OTHER = "other"

    @classmethod
    def _missing_(cls, value):
        return cls.OTHER


class Slug(str):
    def __new__(cls, text):
        return super().__new__(cls, text.lower())


class Code(str): ...


class Point(NamedTuple):
    x: int


class Line(TypedDict):
    x: int


def pay(job: Context, payout: Payout) -> None: ...


def sync(job: Context, tenant_id: int, region: str = "eu") -> None: ...


def form_of(function, by):
    [(_, task)] = handler("a:b", concurrency=1, concurrency_by=by)(function)._declare()
    return json.loads(task.limits.argument_form_json or "null")


def form_of_key(hint):
    def run(job: Context, key: hint, file: Path, **rest: Path) -> None: ...

    [form] = form_of(run, "key")["members"]
    del form["names"]
    return form


class ArgumentFormTests(unittest.TestCase):
    def test_ordinary_types_are_described(self):
        number, record = {"type": "number"}, {"members": [{"names": ["x"], "type": "number"}]}
        cases = [
            (Any, {}), (int | str, {}), (Literal["a", 1], {}), (Code, {}), (NewType("Id", int), number), (Point, record), (Line, record),
            (datetime | None, {"type": "datetime"}), (uuid.UUID, {"type": "uuid"}), (dict[str, int], {"others": number}),
            (tuple[int, int], {"type": "list", "items": number}), (list, {"type": "list", "items": {}}),
        ]
        for hint, form in cases:
            with self.subTest(hint):
                self.assertEqual(form, form_of_key(hint))

    def test_every_level_of_a_deep_type_is_described(self):
        hint, form = int, {"type": "number"}
        for _ in range(8):
            hint, form = list[hint], {"type": "list", "items": form}
        self.assertEqual(form, form_of_key(hint))

    def test_a_type_whose_equal_values_could_get_separate_keys_is_rejected(self):
        cases = [
            (int | uuid.UUID, "is a union"), (Path, "key, because its Path can be written in several ways"),
            (bytes, "several ways"), (dict[int, str], "keys that aren't plain strings"), (tuple[int, str], "items of different types"),
            (Tree, "key.children, because its Tree contains itself"), (Email, "Email has a validator or a constructor"),
            (Lenient, "Lenient has a validator"), (list[Slug], "Slug has a validator"),
        ]
        for hint, reason in cases:
            with self.subTest(hint), self.assertRaisesRegex(TypeError, f"^a:b: .*{re.escape(reason)}.*str, number, UUID or enum"):
                form_of_key(hint)

    @unittest.skipUnless(importlib.util.find_spec("pydantic_core"), "needs Pydantic 2")
    def test_only_the_fields_that_pydantic_may_change_are_rejected(self):
        import pydantic

        class Sync(pydantic.BaseModel):
            tenant: int = pydantic.Field(gt=0)
            id: pydantic.UUID4
            code: str = pydantic.Field(pattern="^a")
            pin: pydantic.SecretStr
            region: str
            name: Annotated[str, pydantic.StringConstraints(to_lower=True)]
            tags: list[Annotated[str, pydantic.AfterValidator(str.lower)]]
            link: pydantic.HttpUrl
            _cache: int = 0

            @pydantic.field_validator("region")
            @classmethod
            def lower(cls, value):
                return value.lower()

        class Trimmed(pydantic.BaseModel, str_strip_whitespace=True):
            name: str

        class Checked(pydantic.BaseModel):
            name: str

            @pydantic.model_validator(mode="after")
            def check(self):
                return self

        class Initialized(pydantic.BaseModel):
            name: str
            _cache: int = 0

            def model_post_init(self, context): ...

        def run(job: Context, sync: Sync) -> None: ...

        for name in ["tenant", "id", "code", "pin"]:
            self.assertEqual([name], form_of(run, name)["members"][0]["names"])
        for name in ["region", "name", "tags", "link"]:
            with self.subTest(name), self.assertRaisesRegex(TypeError, f"sync.{name}, because .* is converted"):
                form_of(run, name)
        for model in [Trimmed, Checked, Initialized]:
            with self.subTest(model), self.assertRaisesRegex(TypeError, "a limit can't depend on key"):
                form_of_key(model)

    def test_a_record_can_be_wrapped(self):
        self.assertEqual(
            {"wrappers": ["swim-value", "payout"], "members": [{"names": ["account_id", "accountid"], "type": "number"}]},
            form_of(pay, "account_id"),
        )

    def test_an_omitted_argument_has_its_default(self):
        self.assertEqual([{"names": ["region"], "default": "eu"}], form_of(sync, "region")["members"])

    def test_all_arguments_are_described_except_for_a_default_that_changes(self):
        _, tier, tags, nonce = form_of(pay, "*")["members"]
        self.assertEqual({"names": ["tier"], "default": "gold+", "spellings": {"GOLD_PLUS": "gold+", "gold+": "gold+"}}, tier)
        self.assertEqual({"names": ["tags"], "default": [], "type": "set", "items": {"type": "number"}}, tags)
        self.assertEqual({"names": ["nonce"], "type": "uuid"}, nonce)

    @unittest.skipUnless(importlib.util.find_spec("pydantic_core"), "needs Pydantic 2")
    def test_the_fields_of_a_model_are_described_as_they_are_read(self):
        import pydantic

        class Sync(pydantic.BaseModel):
            region: str = pydantic.Field("eu", serialization_alias="zone")
            tenant: pydantic.RootModel[int]
            pin: pydantic.Secret[int]

        def run(job: Context, sync: Sync) -> None: ...

        self.assertEqual(
            [{"names": ["zone", "region"], "default": "eu"}, *({"names": [name], "type": "number"} for name in ["tenant", "pin"])],
            form_of(run, "*")["members"],
        )

    def test_a_header_needs_no_description(self):
        self.assertIsNone(form_of(sync, "header:tenant"))
