"""Extracts the few parts of an X.509 certificate that identify a node's root. The TLS library does all verification.

The input is untrusted. Every function raises ValueError if it is malformed.
"""

import base64
import hashlib
from typing import NamedTuple

_SEQUENCE, _VERSION, _EXTENSIONS = 0x30, 0xA0, 0xA3
_URI = 0x86
_ALTERNATIVE_NAMES = bytes.fromhex("551d11")
_ROOT_PREFIX = b"swim:root:"

# After the version: the serial number, signature algorithm, issuer, validity, subject and public key.
_PUBLIC_KEY_INDEX = 5


class _Element(NamedTuple):
    tag: int
    content: bytes
    encoded: bytes


def pin_of(certificate: bytes) -> bytes:
    """Returns the SHA-256 hash of the certificate's public key."""
    return hashlib.sha256(_fields_of(certificate)[_PUBLIC_KEY_INDEX].encoded).digest()


def root_in(certificate: bytes) -> bytes | None:
    """Returns the root certificate that a node's certificate embeds as an alternative name, or None if there is none."""
    for name in _names_of(certificate):
        if name.tag == _URI and name.content.startswith(_ROOT_PREFIX):
            return base64.urlsafe_b64decode(name.content.removeprefix(_ROOT_PREFIX) + b"==")
    return None


def _names_of(certificate: bytes) -> list[_Element]:
    for field in _fields_of(certificate):
        for extension in _sequence(field.content) if field.tag == _EXTENSIONS else []:
            identifier, *_, value = _sequence(extension.encoded)
            if identifier.content == _ALTERNATIVE_NAMES:
                return _sequence(value.content)
    return []


def _fields_of(certificate: bytes) -> list[_Element]:
    signed, _algorithm, _signature = _sequence(certificate)
    version, *fields = _sequence(signed.encoded)
    if version.tag != _VERSION or len(fields) <= _PUBLIC_KEY_INDEX:
        raise ValueError("The certificate lacks a field.")
    return fields


def _sequence(data: bytes) -> list[_Element]:
    [outer] = _elements(data)
    if outer.tag != _SEQUENCE:
        raise ValueError("A sequence was expected.")
    return _elements(outer.content)


def _elements(data: bytes) -> list[_Element]:
    elements = []
    position = 0
    while position < len(data):
        tag, length = data[position : position + 2]
        start = position + 2
        # Another parser might split multibyte tags and indefinite lengths differently, and so find a different public key.
        if tag & 0x1F == 0x1F or length == 0x80:
            raise ValueError("The encoding is not DER.")
        if length > 0x80:
            start += length - 0x80
            length = int.from_bytes(data[position + 2 : start], "big")
        if start + length > len(data):
            raise ValueError("An element is truncated.")
        elements.append(_Element(tag, data[start : start + length], data[position : start + length]))
        position = start + length
    return elements
