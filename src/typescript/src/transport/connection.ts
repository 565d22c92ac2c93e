import { connect, type ClientHttp2Session } from 'node:http2';
import type { Transport } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import type { Address } from './address.js';
import { joinWrites } from './join-writes.js';
import { openSocket, type OpenSocket } from './socket.js';
import type { Token } from './token.js';

const WINDOW_BYTES = 4 << 20;

// The default of 10 MB would reset streams as soon as a few large results are in flight.
const SESSION_MEMORY_MB = 4_096;

/** One HTTP/2 connection to a node. It never reconnects, so a call can't reach a peer that `openSocket` hasn't verified. */
export class Connection {
  readonly transport: Transport;
  readonly #opened: OpenSocket;
  readonly #session: ClientHttp2Session;
  #calls = 0;
  #isRetired = false;

  private constructor(address: Address, opened: OpenSocket) {
    const baseUrl = `${opened.pin === undefined ? 'http' : 'https'}://${address.text}`;
    const session = connect(baseUrl, {
      createConnection: () => opened.socket,
      maxSessionMemory: SESSION_MEMORY_MB,
      settings: { initialWindowSize: WINDOW_BYTES },
    });
    session.on('error', () => undefined).once('connect', () => {
      if (!session.destroyed) session.setLocalWindowSize(WINDOW_BYTES);
    });
    this.#opened = opened;
    this.#session = session;
    this.transport = createGrpcTransport({
      baseUrl,
      sessionManager: {
        authority: new URL(baseUrl).origin,
        request: (method, path, headers) => new Promise((resolve) => {
          resolve(joinWrites(session.request({ ...headers, ':method': method, ':path': path }).on('error', () => undefined)));
        }),
        notifyResponseByteRead: () => undefined,
      },
    });
  }

  static async open(address: Address, token: Token | undefined): Promise<Connection> {
    return new Connection(address, await openSocket(address, token));
  }

  get isOpen(): boolean {
    return !this.#isRetired && !this.#session.closed && !this.#session.destroyed;
  }

  /** Returns true if the node was verified by this token's root. Only then may the token be sent. */
  isVerifiedFor(token: Token | undefined): boolean {
    return this.#opened.pin === token?.pin;
  }

  /** Makes a call, and passes it the headers that carry the token. */
  async use<T>(token: Token | undefined, call: (headers: Record<string, string>) => Promise<T>): Promise<T> {
    this.#calls++;
    try {
      return await call(token ? { authorization: `Bearer ${token.text}` } : {});
    } finally {
      this.#calls--;
      if (this.#isRetired) this.retire();
    }
  }

  /** Closes the connection when its current calls have finished. */
  retire(): void {
    this.#isRetired = true;
    if (this.#calls > 0) return;
    this.#session.destroy();
    this.#opened.socket.destroy();
  }
}
