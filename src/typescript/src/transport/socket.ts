import { once } from 'node:events';
import { connect as connectTcp, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { SwimError } from '../errors.js';
import { messageOf } from '../util/text.js';
import type { Address } from './address.js';
import { verifyNode } from './certificate.js';
import { unreachable } from './failure.js';
import type { Token } from './token.js';

const TCP_TIMEOUT_MS = 3_000;
const TCP_OPTIONS = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 30_000, autoSelectFamilyAttemptTimeout: 1_000 };

// On a busy machine, a node's first handshake takes seconds.
const HANDSHAKE_TIMEOUT_MS = 10_000;

/** A connected socket. With TLS, `pin` identifies the root by which the node was verified. */
export interface OpenSocket {
  readonly socket: Socket;
  readonly pin?: string;
}

/** Connects to a node. With a token, the socket is returned only after the node has proved that it belongs to the cluster. */
export async function openSocket(address: Address, token: Token | undefined): Promise<OpenSocket> {
  const tcp = connectTcp({ host: address.host, port: address.port, ...TCP_OPTIONS });
  try {
    await waitFor(tcp, 'connect', TCP_TIMEOUT_MS);
  } catch (error) {
    throw unreachable(address, error);
  }
  return token ? secure(tcp, address, token) : { socket: tcp };
}

async function secure(tcp: Socket, address: Address, { key, pin }: Token): Promise<OpenSocket> {
  const failed = (problem: string, cause: unknown) =>
    new SwimError('TLS_FAILED', `Nothing was sent to ${address.text}, because ${problem}.`, { retryable: true, cause });

  // The built-in verification needs the root before the handshake, but a token has only its hash. `verifyNode` takes its place. The server
  // name selects the certificate of the token's cluster key, because a node has several during a key rotation.
  const servername = `${key}.swim.invalid`;
  const socket = connectTls({ socket: tcp, servername, ALPNProtocols: ['h2'], rejectUnauthorized: false });
  try {
    await waitFor(socket, 'secureConnect', HANDSHAKE_TIMEOUT_MS);
  } catch (error) {
    // A node that is starting or stopping cuts the connection. Only a response that isn't TLS shows a lasting mismatch.
    if (!String((error as NodeJS.ErrnoException).code).startsWith('ERR_SSL_')) throw unreachable(address, error);
    throw failed('it does not respond with TLS. The node runs without TLS, or that is not its gRPC port', error);
  }

  try {
    verifyNode(socket.getPeerX509Certificate(), pin);
    return { socket, pin };
  } catch (error) {
    socket.destroy();
    throw failed(messageOf(error), error);
  }
}

async function waitFor(socket: Socket, event: string, timeoutMs: number): Promise<void> {
  // An idle connection must neither keep the process alive nor crash it. Calls have their own timers, and see errors through HTTP/2.
  socket.unref().on('error', () => undefined);
  const timer = setTimeout(() => socket.destroy(new Error('the connection timed out')), timeoutMs).unref();
  try {
    await once(socket, event);
  } catch (error) {
    socket.destroy();
    throw error;
  } finally {
    clearTimeout(timer);
  }
}
