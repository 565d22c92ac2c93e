import { readFileSync } from 'node:fs';
import { SwimError } from '../errors.js';
import { messageOf } from '../util/text.js';
import { parseToken, type Token } from './token.js';

/** A setting, with the name of the option or environment variable that it comes from. */
export interface Source {
  readonly name: string;
  readonly value: string;
}

/** Where the credentials come from. A token takes precedence over a token file. */
export interface CredentialSources {
  readonly token?: Source | undefined;
  readonly tokenFile?: Source | undefined;
}

/** Supplies the current token. Its file is read each time, so that it can be replaced without a restart. */
export class Credentials {
  readonly sources: CredentialSources;

  /** Returns undefined if there is no token, and therefore no TLS. Throws only if the token's file has never been valid. */
  readonly read: () => Token | undefined;

  constructor(sources: CredentialSources) {
    const { token, tokenFile } = (this.sources = sources);
    const fixed = token && parseToken(token.value, token.name);
    this.read = !fixed && tokenFile ? watch(tokenFile) : () => fixed;
  }

  /** Whether a token that a node rejects may be replaced later. */
  get isRenewable(): boolean {
    return !this.sources.token && this.sources.tokenFile !== undefined;
  }
}

// Falls back to the last valid content, because a file may be briefly empty or missing while it is being replaced.
function watch(file: Source): () => Token {
  const code = 'TOKEN_INVALID';
  // The file system's error message would reveal the token.
  if (/swim[uj]_[\w-]{60}/.test(file.value)) throw new SwimError(code, `${file.name} is a token, but it must be the path of a file.`);
  const source = `${file.name} names the file ${file.value}, which`;
  let last: { content: string; parsed: Token } | undefined;
  return () => {
    try {
      const content = readFileSync(file.value, 'utf8');
      if (content !== last?.content) last = { content, parsed: parseToken(content, source) };
      return last.parsed;
    } catch (error) {
      if (last) return last.parsed;
      throw error instanceof SwimError ? error : new SwimError(code, `${source} cannot be read: ${messageOf(error)}`, { cause: error });
    }
  };
}
