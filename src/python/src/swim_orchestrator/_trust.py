"""Decides which root certificate and which server name a connection to a node must verify.

A token contains the hash of its root's public key, and every node's certificate embeds that root. A first handshake, which sends no
token, fetches the certificate. If the hash matches, the real connection trusts only that root. A server that merely copies a node's
certificate or root fails the real handshake, because it lacks the private key.
"""

import socket
import ssl
from typing import NamedTuple

from ._certificate import pin_of, root_in
from ._errors import SwimError
from ._settings import Address
from ._token import Token

_CONNECT_TIMEOUT = 3.0


class Trust(NamedTuple):
    """The trusted root as PEM, and the name that the server's certificate must have."""

    root: bytes
    server_name: str


def establish_trust(address: Address, token: Token, timeout: float) -> Trust:
    """Blocks while it fetches the node's certificate. Raises SwimError."""
    # During a key rotation, a node has a certificate for each key. This name selects the one for the token's key.
    name = f"{token.fingerprint}.swim.invalid"
    try:
        return _trust_pin(address, token.pin, name, timeout)
    except ValueError:
        raise tls_failed(address, "its certificate is malformed") from None


def unreachable(address: Address, cause: str) -> SwimError:
    """Returns the error for a connection that failed or broke."""
    error = SwimError("UNREACHABLE", f"No node answers at {address} ({cause}).", retryable=True)
    error._is_server_specific = True
    return error


def tls_failed(address: Address, reason: str) -> SwimError:
    """Returns the error for a server that hasn't proved that it belongs to the cluster."""
    error = SwimError("TLS_FAILED", f"The token was not sent to {address}: {reason}.", retryable=True)
    error._is_server_specific = True
    return error


def _trust_pin(address: Address, pin: bytes, name: str, timeout: float) -> Trust:
    certificate = _fetch_certificate(address, name, timeout)
    if (root := root_in(certificate)) is None:
        raise tls_failed(address, "its certificate is not that of a node. If a proxy ends TLS there, let it pass TCP through")
    if pin_of(root) != pin:
        raise tls_failed(address, "its certificate is from another cluster, or the token's cluster key was removed. Create a new token")
    return Trust(ssl.DER_cert_to_PEM_cert(root).encode(), name)


def _fetch_certificate(address: Address, name: str, timeout: float) -> bytes:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    context.set_alpn_protocols(["h2"])
    try:
        connection = socket.create_connection(address, min(timeout, _CONNECT_TIMEOUT))
    except (OSError, UnicodeError) as error:
        raise unreachable(address, getattr(error, "strerror", None) or str(error)) from None
    with connection:
        connection.settimeout(timeout)
        try:
            with context.wrap_socket(connection, server_hostname=name) as secured:
                return secured.getpeercert(binary_form=True) or b""
        except TimeoutError:
            raise unreachable(address, "the TLS handshake timed out") from None
        except (ConnectionError, ssl.SSLEOFError, ssl.SSLZeroReturnError):
            raise unreachable(address, "the TLS handshake was cut, so the node is starting or stopping, or doesn't use TLS") from None
        except OSError:
            raise tls_failed(address, "it doesn't use TLS, or that is not its gRPC port") from None
