"""Finds the Pydantic models whose stored bytes could be either text or Base64."""

import typing
from typing import Any

from ._hints import fields_of, model_fields_of, parts_of
from ._models import is_model, is_secret


def reject_text_bytes(hint: Any, handler_name: str) -> None:
    """Raises TypeError for a model that has bytes, unless it declares that they are stored as Base64.

    By default, Pydantic writes bytes as text, and stored jobs have that form. Text such as "abcd" is valid Base64 too.
    """
    if not is_model(hint) or hint.model_config.get("ser_json_bytes") == "base64":
        return
    for field in model_fields_of(hint):
        if not field.is_custom and _holds_bytes(field.hint, []):
            raise TypeError(
                f"{handler_name}: {hint.__name__}.{field.attribute} has bytes, which Swim stores as Base64, and Pydantic as text. "
                f"Add ser_json_bytes='base64' to the model_config of {hint.__name__}. If jobs that version 0.7 of this package has "
                "enqueued are still waiting, declare the bytes as str until those jobs have finished."
            )


def _holds_bytes(hint: Any, seen: list[Any]) -> bool:
    """A dataclass inside a model follows that model's configuration, whereas another model has its own."""
    # Pydantic has never written the content of a secret.
    if hint in seen or is_secret(typing.get_origin(hint) or hint):
        return False
    seen.append(hint)
    parts = list(parts_of(hint))
    return bytes in parts or any(_holds_bytes(field.hint, seen) for part in parts if not is_model(part) for field in fields_of(part) or ())
