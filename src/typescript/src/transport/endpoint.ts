import { createClient, type CallOptions, type Client } from '@connectrpc/connect';
import { Schedules } from '../generated/swim/v1/schedules_pb.js';
import { Workers } from '../generated/swim/v1/workers_pb.js';
import { Workflows } from '../generated/swim/v1/workflows_pb.js';
import { abortable, onAbort, TIMER_MAX_MS } from '../util/waiting.js';
import type { Address } from './address.js';
import { Connection } from './connection.js';
import type { Credentials } from './credentials.js';
import { describeFailure, rejectionOf, timedOut } from './failure.js';
import type { Token } from './token.js';
import { traceHeaders } from './trace-headers.js';

// A NAT or firewall silently forgets an idle connection, and the next call on it would hang. Connecting again is much faster.
const IDLE_MAX_MS = 20_000;

/** The methods of all services that a client uses. */
export type Api = Client<typeof Workflows> & Client<typeof Schedules> & Client<typeof Workers>;

/** A unary call to a node. */
export type Call<T> = (api: Api, options: CallOptions) => Promise<T>;

/** A client's link to one node. It connects on demand, and all calls share the connection until it has been idle for a while. */
export class Endpoint {
  readonly address: Address;
  readonly #credentials: Credentials;
  #open: Link | undefined;
  #opening: Promise<Link> | undefined;
  #idleTimer: NodeJS.Timeout | undefined;

  // This is wall-clock time, because timers and the monotonic clock may stop while a serverless function is frozen.
  #usedAt = 0;

  constructor(address: Address, credentials: Credentials) {
    this.address = address;
    this.#credentials = credentials;
  }

  /** Makes one try. It rejects with a `SwimError`, or with the signal's reason. */
  async call<T>(call: Call<T>, limitMs: number, signal: AbortSignal | undefined, trace = traceHeaders()): Promise<T> {
    const timeoutMs = Math.ceil(Math.min(Math.max(limitMs, 1), TIMER_MAX_MS));
    const ended = new AbortController();

    // Sockets don't keep the process alive, so this timer also does that for as long as the call runs.
    const timer = setTimeout(() => { ended.abort(); }, timeoutMs);
    const unregister = onAbort(signal, () => { ended.abort(); });
    let link: Link | undefined;
    try {
      let token;
      do {
        token = this.#credentials.read();
        link = this.#reuse(token) ?? await abortable(this.#connect(token), ended.signal);
        // A call that has joined another call's handshake may have a different token by now.
      } while (!link.connection.isVerifiedFor(token));
      const { api, connection } = link;
      return await connection.use(token, (headers) => call(api, { headers: { ...trace, ...headers }, timeoutMs, signal: ended.signal }));
    } catch (thrown) {
      signal?.throwIfAborted();
      const error = ended.signal.aborted ? timedOut(this.address) : describeFailure(thrown, this.address);
      // A connection that has stopped responding may never report an error.
      if (!rejectionOf(error)) link?.connection.retire();
      throw error;
    } finally {
      clearTimeout(timer);
      unregister();
      if (link?.connection.isOpen) this.#markUsed();
    }
  }

  close(): void {
    clearTimeout(this.#idleTimer);
    this.#idleTimer = undefined;
    this.#open?.connection.retire();
    this.#opening?.then(({ connection }) => { connection.retire(); }, () => undefined);
  }

  #reuse(token: Token | undefined): Link | undefined {
    const isFresh = Math.abs(Date.now() - this.#usedAt) < IDLE_MAX_MS;
    return isFresh && this.#open?.connection.isOpen && this.#open.connection.isVerifiedFor(token) ? this.#open : undefined;
  }

  #connect(token: Token | undefined): Promise<Link> {
    this.#open?.connection.retire();
    return this.#opening ??= Connection.open(this.address, token)
      .then((connection) => {
        this.#markUsed();
        return (this.#open = { connection, api: apiOf(connection) });
      })
      .finally(() => (this.#opening = undefined));
  }

  #markUsed(): void {
    this.#usedAt = Date.now();
    this.#idleTimer ??= setTimeout(() => { this.#open?.connection.retire(); }, IDLE_MAX_MS).unref();
    this.#idleTimer.refresh();
  }
}

interface Link {
  readonly connection: Connection;
  readonly api: Api;
}

function apiOf({ transport }: Connection): Api {
  return { ...createClient(Workflows, transport), ...createClient(Schedules, transport), ...createClient(Workers, transport) };
}
