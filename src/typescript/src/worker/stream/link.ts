import { Code, createClient } from '@connectrpc/connect';
import { SwimError } from '../../errors.js';
import { Workers } from '../../generated/swim/v1/workers_pb.js';
import type { Address } from '../../transport/address.js';
import { Connection } from '../../transport/connection.js';
import type { Credentials } from '../../transport/credentials.js';
import { describeFailure, rejectionOf, timedOut } from '../../transport/failure.js';
import type { Token } from '../../transport/token.js';
import { abortable, backoff, sleep } from '../../util/waiting.js';
import type { FromStream } from '../messages.js';
import type { WorkerState } from './state.js';
import { TokenChoice } from './token-choice.js';

// A node pings every second, so a connection is dead after 4 seconds of silence. Silence is counted in ticks instead of elapsed time, so
// that a process which was suspended first reads what has arrived.
const TICK_MS = 250;
const SILENT_TICKS_MAX = 16;

/** Keeps a worker connected. Each new stream goes to the next node, unless it only changes the token. */
export class Link {
  readonly #servers: Address[];
  readonly #credentials: Credentials;
  readonly #tokens: TokenChoice;
  readonly #state: WorkerState;
  readonly #post: (message: FromStream) => void;

  constructor(servers: readonly Address[], credentials: Credentials, state: WorkerState, post: (message: FromStream) => void) {
    // The order is random, so that workers with the same list spread over the nodes.
    this.#servers = servers.map((server) => ({ server, rank: Math.random() })).sort((a, b) => a.rank - b.rank).map(({ server }) => server);
    this.#credentials = credentials;
    this.#tokens = new TokenChoice(credentials);
    this.#state = state;
    this.#post = post;
  }

  /** Runs until the worker has finished, or until the nodes reject a worker that has never connected. */
  async run(): Promise<void> {
    for (let failures = 0, wasEverAccepted = false; ;) {
      let rejection: SwimError | undefined;
      for (const server of this.#servers) {
        for (let isRepeated = true; isRepeated;) {
          const token = this.#tokens.read();
          const error = await this.#stream(server, token);
          isRepeated = this.#tokens.onClosed(token, this.#state.isConnected);
          wasEverAccepted ||= this.#state.isConnected;
          failures = this.#state.isConnected ? 1 : failures + 1;
          this.#state.onDisconnected();
          if (this.#state.isFinished) return;
          if (!error) this.#post({ type: 'log', level: 'info', message: 'The token has changed. Reconnecting.' });
          else if (!wasEverAccepted && this.#isPermanent(error)) rejection = error;
          // During an outage, only the 1st, 2nd, 4th and so on consecutive failure is logged.
          else if ((failures & (failures - 1)) === 0) this.#post({ type: 'log', level: 'warn', message: `${error.message} Reconnecting.` });
          await sleep(backoff(failures, 20, 1_000));
        }
      }

      if (rejection && !wasEverAccepted) {
        this.#post({ type: 'rejected', code: rejection.code, message: rejection.message });
        this.#post({ type: 'finished' });
        return;
      }
    }
  }

  #isPermanent(error: SwimError): boolean {
    const status = rejectionOf(error)?.status;
    if (status === Code.Unauthenticated) return !this.#credentials.isRenewable;
    return status === Code.InvalidArgument || status === Code.PermissionDenied;
  }

  /** Runs one stream, and returns why it has failed. Returns undefined if it was closed because the token has changed. */
  async #stream(server: Address, token: Token | undefined): Promise<SwimError | undefined> {
    const ended = new AbortController();
    let silentTicks = 0;
    const watchdog = setInterval(() => {
      if (++silentTicks >= SILENT_TICKS_MAX) ended.abort(timedOut(server));
    }, TICK_MS);

    const opening = Connection.open(server, token);
    try {
      const connection = await abortable(opening, ended.signal);
      return await abortable(connection.use(token, async (headers) => {
        let isOutdated = false;
        const workers = createClient(Workers, connection.transport);
        for await (const received of workers.connect(this.#state.openStream(), { headers, signal: ended.signal })) {
          if (ended.signal.aborted) break;
          silentTicks = 0;
          for (const message of received.kind.case === 'batch' ? received.kind.value.messages : [received]) {
            // A node checks the grants of the token that has opened the stream, so a changed token needs a new stream.
            if (message.kind.case === 'ping') {
              if (isOutdated) return undefined;
              isOutdated = this.#tokens.read()?.text !== token?.text;
              if (isOutdated) this.#state.prepareToClose();
            }
            this.#state.onNodeMessage(message);
          }
        }
        return new SwimError('UNREACHABLE', `${server.text} has closed the stream.`);
      }), ended.signal);
    } catch (error) {
      const failure = describeFailure(error, server);
      const wasCut = this.#state.isConnected && failure.code === 'UNREACHABLE';
      return wasCut ? new SwimError(failure.code, `The connection to ${server.text} was lost.`) : failure;
    } finally {
      clearInterval(watchdog);
      ended.abort();
      opening.then((connection) => { connection.retire(); }, () => undefined);
    }
  }
}
