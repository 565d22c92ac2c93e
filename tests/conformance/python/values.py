"""The Python program of the values mode. ../README.md is its contract."""

import dataclasses
import json
import math
import sys
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from enum import Enum, auto
from functools import partial
from typing import Any, Literal
from uuid import UUID

from swim_orchestrator import Context, Swim, WorkflowFailedError, handler

POOLS = ["csharp", "typescript", "python", "pydantic"]


class Color(Enum):
    RED = "Red"
    GREEN = "Green"


class Urgency(Enum):
    LOW = auto()
    NORMAL = auto()
    HIGH = auto()


class Records:
    """The records and samples of one pool. `define` creates a class from its name and its fields, each with a hint and a default."""

    def __init__(self, define: Callable[..., Any]) -> None:
        charge = define("Charge", kind=(Literal["charge"], ...), cents=(int, ...))
        refund = define("Refund", kind=(Literal["refund"], ...), cents=(int, ...), reason=(str, ...))
        line = define("Line", price=(Decimal, ...), color=(Color, ...), note=(str | None, ...))
        order = define("Order", id=(int, ...), lines=(list[line], ...))
        rows = {
            "text": (str, 'Zoë "\\\n😀 $INPUT'),
            "surrogate": (str, "\ud83d"),
            "flag": (bool, False),
            "integer": (int, -42),
            "int64": (int, 2**63 - 1),
            "huge": (int, -(10**30 + 1)),
            "real": (float, 0.1 + 0.2),
            "round": (float, 1e16),
            "large": (float, 1.2345678901234567e19),
            "whole": (float, 3.0),
            "tiny": (float, 1.5e-200),
            "extreme": (float, sys.float_info.max),
            "least": (float, math.ulp(0.0)),
            "infinity": (float, -math.inf),
            "nan": (float, math.nan),
            "price": (Decimal, Decimal("19.99")),
            "scaled": (Decimal, Decimal("10.50")),
            "prorated": (Decimal, Decimal("10.962258064516129032258064516")),
            "binary": (bytes, bytes([0, 251, 255, 254])),
            "instant": (datetime, datetime(2027, 1, 9, 13, 45, 30, 250_000, timezone(timedelta(hours=2)))),
            "day": (date, date(2027, 1, 9)),
            "clock": (time, time(13, 45, 30)),
            "duration": (timedelta, timedelta(days=1, hours=2, minutes=3, seconds=4)),
            "uuid": (UUID, UUID("0f8fad5b-d9cb-469f-a165-70867728950e")),
            "color": (Color, Color.GREEN),
            "urgency": (Urgency, Urgency.NORMAL),
            "payment": (charge | refund, refund(kind="refund", cents=2500, reason="damaged")),
            "order": (order, order(id=7, lines=[line(price=Decimal("1234567890123456.78"), color=Color.RED, note=None)])),
            "stock": (dict[int, int], {2: 5, 10: 0}),
            "ranking": (dict[str, int], {"pear": 1, "apple": 2, "plum": 3}),
        }
        self.samples = {name: sample for name, (_, sample) in rows.items()}
        self.values = define("Values", name=(str, ...), **{name: (hint | None, None) for name, (hint, _) in rows.items()})
        self.handlers = {pool: self._handlers_of(pool) for pool in POOLS}

    def sample_of(self, name: str) -> Any:
        return self.values(name=name, **{name: self.samples[name]})

    def compare_with_sample(self, values: Any) -> str:
        actual, expected = getattr(values, values.name), self.samples[values.name]
        is_equal = type(actual) is type(expected) and (math.isnan(actual) if values.name == "nan" else actual == expected)
        # Equality ignores a decimal's scale and a dictionary's order.
        is_spelled_alike = values.name not in ("scaled", "ranking") or str(actual) == str(expected)
        return "equal" if is_equal and is_spelled_alike else f"the value {actual!a}"

    # The handlers of other pools never run here. They give the calls their types.
    def _handlers_of(self, pool: str) -> list[Any]:
        values_type = self.values

        @handler(f"{pool}:take")
        def take(job: Context, values: values_type) -> str:
            return self.compare_with_sample(values)

        @handler(f"{pool}:give")
        def give(job: Context, name: str) -> values_type:
            return self.sample_of(name)

        return [take, give]


def define_dataclass(class_name: str, /, **fields: tuple[Any, Any]) -> Any:
    members = [(name, hint) if default is ... else (name, hint, default) for name, (hint, default) in fields.items()]
    return dataclasses.make_dataclass(class_name, members)


def outcome_of(swim: Swim, target: Any, argument: Callable[[], Any], compare: Callable[[Any], str]) -> str:
    try:
        job = swim.enqueue(target.bind(argument()), attempts=1)
    except (TypeError, ValueError):
        return "NOT_SENT"
    try:
        return compare(job.result())
    except WorkflowFailedError as error:
        return error.code
    except ValueError as error:
        return str(error)


def reply_to(swim: Swim, records: Records, pool: str, name: str) -> dict[str, str]:
    take, give = records.handlers[pool]
    return {
        "argument": outcome_of(swim, take, lambda: records.sample_of(name), str),
        "result": outcome_of(swim, give, lambda: name, records.compare_with_sample),
    }


def answer_commands(swim: Swim) -> None:
    with ThreadPoolExecutor(16) as threads:
        for line in sys.stdin:
            command = json.loads(line)
            replies = threads.map(partial(reply_to, swim, served[command["from"]], command["to"]), command["names"])
            print(json.dumps(list(replies)), flush=True)


served = {"python": Records(define_dataclass)}
try:
    # Only Pydantic 2 has this module.
    import pydantic.type_adapter
except ImportError:
    pass
else:
    served["pydantic"] = Records(partial(pydantic.create_model, __config__={"ser_json_bytes": "base64"}))

with Swim() as client:
    threading.Thread(target=answer_commands, args=[client], daemon=True).start()
    client.worker([each for pool, records in served.items() for each in records.handlers[pool]]).run()
