"""Combines a client's arguments with the environment variables."""

import os
import re
from collections.abc import Sequence
from typing import NamedTuple, TypeAlias

from ._token import Token, TokenFile, parse_token

FilePath: TypeAlias = str | os.PathLike[str]

_DEFAULT_PORT = 7400
_ADDRESS = re.compile(r"(?:(https?)://)?(?:\[([0-9a-f:.]+(?:%[\w.-]+)?)\]|((?:[\w-]{1,63}\.?)++))(?::([0-9]{1,5}))?/?", re.IGNORECASE)


class Address(NamedTuple):
    """The gRPC address of a node."""

    host: str
    port: int

    def __str__(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"


def variable(name: str) -> str:
    """Returns an environment variable, or an empty string if it is unset or blank."""
    return os.environ.get(name, "").strip()


class Settings:
    """Where a client connects, and with which credentials. Arguments take precedence over environment variables."""

    def __init__(self, servers: str | Sequence[str] | None, token: str | None, token_file: FilePath | None) -> None:
        self._token = _token_source(token, token_file)
        current = self.read_token()
        if servers is not None:
            self.servers = self._parse(servers if isinstance(servers, str) else ",".join(servers), "'servers'")
        # The child process of an elastic pool must connect to the node that started it, whatever it has inherited.
        elif name := next(filter(variable, ("SWIM_WORKER_NODE", "SWIM_SERVER")), None):
            self.servers = self._parse(variable(name), name)
        else:
            self.servers = self._parse((current and current.servers) or "127.0.0.1", "The token")

    @property
    def can_change(self) -> bool:
        """Whether a rejected token can be replaced without a restart."""
        return isinstance(self._token, TokenFile)

    def read_token(self) -> Token | None:
        return self._token.read() if isinstance(self._token, TokenFile) else self._token

    def _parse(self, text: str, source: str) -> list[Address]:
        addresses = []
        for item in re.findall(r"[^\s,]+", text):
            if item.startswith(('"', "'")):
                raise ValueError(f"{source} has a quotation mark before an address. Remove the quotes.")
            if item.startswith(("swimu_", "swimj_")) and len(item) > 100:
                raise ValueError(f"{source} has a token instead of an address. Use SWIM_TOKEN or 'token' for the token.")
            match = _ADDRESS.fullmatch(item)
            if not match or not 0 < (port := int(match[4] or _DEFAULT_PORT)) < 65_536:
                raise ValueError(f"{source} has {item!r}, which is not an address. Write HOST or HOST:PORT, with commas between several.")
            if (match[1] or "").lower() == "https" and not self._token:
                raise ValueError(f"{source} has {item!r}, but TLS needs a token. Set SWIM_TOKEN or SWIM_TOKEN_FILE.")
            addresses.append(Address(match[2] or match[3], port))
        if not addresses:
            raise ValueError(f"{source} has no address. Write HOST or HOST:PORT, with commas between several.")
        return list(dict.fromkeys(addresses))


def _token_source(token: str | None, token_file: FilePath | None) -> Token | TokenFile | None:
    if token:
        return parse_token(token, "'token'")
    if token_file:
        return TokenFile(os.fspath(token_file), "'token_file'")
    if token == "":
        return None
    if text := variable("SWIM_TOKEN"):
        return parse_token(text, "SWIM_TOKEN")
    return TokenFile(path, "SWIM_TOKEN_FILE") if (path := variable("SWIM_TOKEN_FILE")) else None
