import type { Credentials } from '../../transport/credentials.js';
import type { Token } from '../../transport/token.js';

const RETRY_MS = 60_000;

/**
 * Chooses the token for a worker's next stream. If a node doesn't accept a changed token, the worker returns to the previous one for a
 * minute, so that a mistake in the file doesn't cost it its running attempts.
 */
export class TokenChoice {
  readonly #credentials: Pick<Credentials, 'read'>;
  #accepted: Token | undefined;
  #rejected: { readonly text: string | undefined; readonly retryAt: number } | undefined;

  constructor(credentials: Pick<Credentials, 'read'>) {
    this.#credentials = credentials;
  }

  read(): Token | undefined {
    const token = this.#credentials.read();
    return this.#rejected && this.#rejected.text === token?.text && performance.now() < this.#rejected.retryAt ? this.#accepted : token;
  }

  /** Records how a stream with this token has ended. Returns true if the same node should be tried next, with another token. */
  onClosed(token: Token | undefined, wasAccepted: boolean): boolean {
    if (wasAccepted) {
      this.#accepted = token;
      return this.read()?.text !== token?.text;
    }
    if (this.#accepted && this.#accepted.text !== token?.text) {
      this.#rejected = { text: token?.text, retryAt: performance.now() + RETRY_MS };
      return true;
    }

    // The previous token has failed too, so it is no better than the new one.
    if (this.#rejected) this.#accepted = this.#rejected = undefined;
    return false;
  }
}
