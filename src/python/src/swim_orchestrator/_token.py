"""Reads access tokens. docs/internals/protocol.md describes their format."""

import base64
import hashlib
import re
from dataclasses import dataclass, field
from pathlib import Path

from ._errors import SwimError

_USER_PREFIX, _JOIN_PREFIX = "swimu_", "swimj_"
_FORMAT = 1
_KEY, _PIN = slice(1, 9), slice(9, 41)
_TEXTS_OFFSET, _MAC_BYTES, _CHECKSUM_BYTES = 53, 16, 4
_FILE_BYTES_MAX = 8_192


@dataclass(frozen=True)
class Token:
    """An access token, with the fingerprint of its cluster key, the hash of that key's public root, and the nodes' addresses."""

    text: str = field(repr=False)
    fingerprint: str
    pin: bytes
    servers: str


def parse_token(text: str, source: str) -> Token:
    """Parses a token without verifying its signature. The error never quotes the text, which is a secret."""
    # Email and terminals add line breaks.
    text = "".join(text.split())
    if text.startswith(('"', "'")):
        raise SwimError("TOKEN_INVALID", f"{source} starts with a quotation mark. Remove the quotes around it.")
    if found := re.search("[^!-~]", text):
        advice = "If it comes from a file, save that as plain ASCII text, not as UTF-16."
        raise SwimError("TOKEN_INVALID", f"{source} is not a token, because it contains U+{ord(found[0]):04X}. {advice}")
    if text.startswith(_JOIN_PREFIX):
        raise SwimError("TOKEN_INVALID", f"{source} is a join token, which is for nodes. Create a token with 'swim token user'.")
    if not text.startswith(_USER_PREFIX):
        raise SwimError("TOKEN_INVALID", f"{source} is not a token. A token starts with {_USER_PREFIX}.")
    try:
        data = base64.urlsafe_b64decode(text.removeprefix(_USER_PREFIX) + "==") if re.fullmatch(r"[\w=-]+", text) else b""
    except ValueError:
        data = b""
    signed, checksum = data[:-_CHECKSUM_BYTES], data[-_CHECKSUM_BYTES:]
    if len(signed) <= _TEXTS_OFFSET + _MAC_BYTES or signed[0] != _FORMAT or hashlib.sha256(signed).digest()[:_CHECKSUM_BYTES] != checksum:
        raise SwimError("TOKEN_INVALID", f"{source} is truncated or mistyped. Copy the whole token again.")

    # Each text has its length in the first byte. The addresses follow the cluster's name.
    addresses = signed[_TEXTS_OFFSET + 1 + signed[_TEXTS_OFFSET] : -_MAC_BYTES] or b"\0"
    return Token(text, signed[_KEY].hex(), signed[_PIN], addresses[1 : 1 + addresses[0]].decode(errors="replace"))


class TokenFile:
    """A file with a token that can be replaced at any time."""

    def __init__(self, path: str, source: str) -> None:
        if path.startswith((_USER_PREFIX, _JOIN_PREFIX)) and len(path) > 100:
            raise SwimError("TOKEN_INVALID", f"{source} is a token, but must be the path of a file. Use SWIM_TOKEN or 'token' instead.")
        self._path = Path(path).absolute()
        self._source = f"The file in {source}"
        self._last: tuple[bytes, Token] | None = None

    def read(self) -> Token:
        """Returns the current token, or the last valid one, because a file can be briefly empty or missing while it is replaced."""
        last = self._last
        try:
            with self._path.open("rb") as file:
                data = file.read(_FILE_BYTES_MAX)
            if last is None or data != last[0]:
                self._last = last = (data, parse_token(data.decode("utf-8-sig", "replace"), self._source))
        except OSError as error:
            if last is None:
                raise SwimError("TOKEN_INVALID", f"{self._source} cannot be read: {error}") from None
        except SwimError:
            if last is None:
                raise
        return last[1]
