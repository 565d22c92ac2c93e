"""Tests what a worker tells its node about the arguments that limits depend on."""

import enum
import importlib.util
import json
import unittest
import uuid
from dataclasses import dataclass, field

from swim_orchestrator import Context, handler


class Tier(enum.Enum):
    GOLD_PLUS = "gold+"


@dataclass
class Payout:
    account_id: int
    tier: Tier | None = Tier.GOLD_PLUS
    tags: set[int] = field(default_factory=set)
    nonce: uuid.UUID = field(default_factory=uuid.uuid4)


def pay(job: Context, payout: Payout) -> None: ...


def sync(job: Context, tenant_id: int, region: str = "eu") -> None: ...


def form_of(function, by):
    [(_, task)] = handler("a:b", concurrency=1, concurrency_by=by)(function)._declare()
    return json.loads(task.limits.argument_form_json or "null")


class ArgumentFormTests(unittest.TestCase):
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
