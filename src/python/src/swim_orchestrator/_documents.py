"""Accepts workflow documents in the forms that applications have them."""

import json
import os
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import TypeAlias

from ._json_writer import write_json

Document: TypeAlias = str | os.PathLike[str] | Mapping[str, object]


@dataclass(frozen=True)
class ChildWorkflow:
    """Return this from a handler to run a workflow, whose output becomes the task's result.

    Attributes:
        document: The workflow document, as YAML or JSON text, a Path or a dict.
        input: The value that the document reads as $INPUT.
    """

    document: Document
    input: object = None


def fields_of_workflow(document: Document, input: object, sensitive: set[str] | None = None) -> dict[str, str]:
    """Returns the fields with which the API receives a document and its input. For `sensitive`, see `write_json`."""
    if isinstance(document, Mapping):
        text = write_json(document, "document")
    elif not isinstance(document, str):
        text = _read(Path(document))
    elif ":" not in document[2:] and document.endswith((".yaml", ".yml", ".json")):
        raise ValueError(f"{document!r} looks like a file name, but a string must be the document itself. Pass Path({document!r}).")
    else:
        text = document
    return {"document": text, "input_json": "" if input is None else write_json(input, "input", sensitive)}


def _read(path: Path) -> str:
    try:
        return path.read_text(encoding=json.detect_encoding(path.read_bytes()))
    except UnicodeDecodeError as error:
        raise ValueError(f"{path} has an invalid character at byte {error.start}. Save the file as UTF-8.") from None
