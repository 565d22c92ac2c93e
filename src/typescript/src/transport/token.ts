import { createHash } from 'node:crypto';
import { SwimError } from '../errors.js';

/** The parts of an access token that a client needs. docs/internals/protocol.md describes the format. */
export interface Token {
  readonly text: string;

  /** The fingerprint of the cluster key that signed the token. */
  readonly key: string;

  /** The SHA-256 hash of the public key of that cluster key's root certificate, in hexadecimal. */
  readonly pin: string;

  /** The addresses of nodes, separated by commas. */
  readonly addresses: string;
}

const PREFIX = 'swimu_';
const FORMAT = 1;
const KEY_OFFSET = 1;
const PIN_OFFSET = 9;
const EXPIRY_OFFSET = 41;
const STRINGS_OFFSET = 53;
const SIGNATURE_BYTES = 16;
const CHECKSUM_BYTES = 4;

/** Parses a token without verifying its signature. The error never quotes the token, which is a secret. */
export function parseToken(raw: string, source: string): Token {
  const invalid = (problem: string) => new SwimError('TOKEN_INVALID', `${source} ${problem}`);

  // Email and terminals add line breaks.
  const text = raw.replace(/\s/g, '');
  if (/^["']/.test(text)) throw invalid('starts with a quotation mark. Remove the quotes around it.');
  const code = /[^!-~]/.exec(text)?.[0].charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
  if (code !== undefined) {
    throw invalid(`is not a token, because it contains U+${code}. If it comes from a file, save that as plain ASCII text, not as UTF-16.`);
  }
  if (text.startsWith('swimj_')) throw invalid("is a join token, which is only for nodes. Create a token with 'swim token user'.");
  if (!text.startsWith(PREFIX)) throw invalid(`is not a token. A token begins with ${PREFIX}, and 'swim token user' creates one.`);

  const bytes = Buffer.from(text.slice(PREFIX.length), 'base64url');
  const checksum = createHash('sha256').update(bytes.subarray(0, -CHECKSUM_BYTES)).digest().subarray(0, CHECKSUM_BYTES);
  const isComplete = /^[\w-]+$/.test(text) && bytes.length > STRINGS_OFFSET + SIGNATURE_BYTES + CHECKSUM_BYTES && bytes[0] === FORMAT
    && checksum.equals(bytes.subarray(-CHECKSUM_BYTES));
  if (!isComplete) throw invalid('is cut off or mistyped. Copy the whole token again.');

  // Each string starts with its length. The first is the cluster's name, and the second has the addresses.
  const addressesAt = STRINGS_OFFSET + 1 + (bytes[STRINGS_OFFSET] ?? 0);
  return {
    text,
    key: bytes.toString('hex', KEY_OFFSET, PIN_OFFSET),
    pin: bytes.toString('hex', PIN_OFFSET, EXPIRY_OFFSET),
    addresses: bytes.toString('utf8', addressesAt + 1, addressesAt + 1 + (bytes[addressesAt] ?? 0)),
  };
}
