// Decides how numbers are read from JSON and written to it. A node keeps a number's exact decimal value, but may change its notation.
import { brand } from './shared.js';

const NUMBER = /^-?(0|[1-9]\d*)(?:\.(\d+))?(?:e([+-]?\d+))?$/i;
const INTEGER = /^-?\d+$/;

// Besides every double, a node accepts numbers below 10 to this power, with no digit beyond this many decimal places.
const MAGNITUDE_MAX = 308;
const DOUBLE_DIGITS_MAX = 17;

// JavaScript and a node both write an integer with up to this many digits without an exponent.
const PLAIN_DIGITS_MAX = 21;

// A double holds any 15 digits, unless the exponent is extreme or makes them a large integer. This finds the other numbers, and text in
// strings that looks like them.
// Spelling out the repetition lets the engine skip ahead, which makes the search four times faster.
const MAYBE_INEXACT = new RegExp(`(${'[\\d.]'.repeat(16)}+(?:[eE][+-]?\\d+)?)|\\d[eE](?:-\\d{3,}|\\+?\\d+(?![\\w"-]))`, 'g');
const AFTER_NUMBER = ',]} \t\r\n';

/** TypeScript has no declaration of this function yet. `JSON.stringify` writes its result as the text that it was given. */
export const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => object };

/** Any number that can arrive. Declare it for a C# `decimal` or a Python `Decimal`, and pass `String(value)` to a decimal library. */
export type JsonNumber = number | bigint | ExactDecimal;

/**
 * A fraction with more digits than a `number` can hold, such as a C# `decimal` after a division. It is written back exactly. Arithmetic
 * and comparisons throw a `TypeError`, because they would use a rounded value.
 */
export class ExactDecimal {
  static { brand(this, 'ExactDecimal'); }

  /** @param digits The number in JSON syntax, such as `'33.333333333333333333'`. */
  constructor(readonly digits: string) {
    if (typeof digits !== 'string' || !NUMBER.test(digits)) throw new TypeError("An ExactDecimal needs a string such as '19.99'.");
  }

  /** Rounds the value to the nearest `number`. */
  toNumber(): number {
    return Number(this.digits);
  }

  /** Returns all digits. */
  toString(): string {
    return this.digits;
  }

  /** Makes `JSON.stringify` write all digits, as a number. */
  toJSON(): object {
    return rawJSON(this.digits);
  }

  /** Throws a `TypeError`. JavaScript calls this method for arithmetic and comparisons. */
  valueOf(): never {
    throw new TypeError('This decimal has more digits than a number can hold. Call toString() for its digits, or toNumber() to round it.');
  }
}

/** Returns the value of a JSON number, given its text and the nearest `number`. */
export function readNumber(text: string, nearest: number): JsonNumber {
  const printed = String(nearest);
  if (INTEGER.test(text)) {
    // Both comparisons matter. The number 2 ** 60 prints as 1152921504606847000, but `BigInt` converts it to 1152921504606846976.
    const isExact = Number.isSafeInteger(nearest) || (printed === text && BigInt(nearest) === BigInt(text));
    return isExact ? nearest : BigInt(text);
  }
  if (printed === text) return nearest;
  const [exact, rounded] = [significandOf(text), significandOf(printed)];
  // An integer has the same type in every notation, such as 9007199254740993.00 and 9.007199254740993E+15.
  if (exact && exact.exponent >= 0 && !Number.isSafeInteger(nearest)) {
    const length = exact.digits.length + exact.exponent;
    const sign = nearest < 0 ? '-' : '';
    if (length <= PLAIN_DIGITS_MAX || !/e/i.test(text)) return readNumber(sign + exact.digits.padEnd(length, '0'), nearest);
  }
  return exact?.digits === rounded?.digits && exact?.exponent === rounded?.exponent ? nearest : new ExactDecimal(text);
}

/** Returns false if `JSON.parse` is certain to read every number in the text as `readNumber` would. */
export function mayHaveInexactNumber(json: string): boolean {
  // Unlike matchAll, search doesn't copy the expression.
  if (json.search(MAYBE_INEXACT) < 0) return false;
  for (const { 0: match, 1: text, index } of json.matchAll(MAYBE_INEXACT)) {
    if (!AFTER_NUMBER.includes(json.charAt(index + match.length))) continue;
    const nearest = Number(text);
    if (String(nearest) !== text || (Number.isInteger(nearest) && !Number.isSafeInteger(nearest))) return true;
  }
  return false;
}

/** Returns true if a node accepts the number. */
export function fitsNode(text: string): boolean {
  const number = significandOf(text);
  if (number === undefined) return false;
  if (number.exponent >= -MAGNITUDE_MAX && number.digits.length + number.exponent <= MAGNITUDE_MAX) return true;
  return number.digits.length <= DOUBLE_DIGITS_MAX && Number.isFinite(Number(text)) && Number(text) !== 0;
}

// Returns the magnitude as digits * 10 ** exponent, where the digits have no leading or trailing zeros.
function significandOf(text: string): { digits: string; exponent: number } | undefined {
  const [, whole, fraction = '', exponent = '0'] = NUMBER.exec(text) ?? [];
  if (whole === undefined) return undefined;
  const padded = (whole + fraction).replace(/^0+/, '');
  const digits = padded.replace(/0+$/, '');
  return { digits, exponent: digits === '' ? 0 : Number(exponent) - fraction.length + padded.length - digits.length };
}
