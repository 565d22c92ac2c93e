/// <reference lib="es2024.string" />
import { types } from 'node:util';
import { ExactDecimal, fitsNode, rawJSON, readNumber } from './numbers.js';

/** The name of the single argument that holds a value which isn't an object. */
const VALUE_ARGUMENT = 'swim-value';

/** The name of an extra argument with which a typed flow in .NET says whether the whole object is null. */
const NULL_ARGUMENT = 'swim-null';

// A double holds any 15 digits, unless the exponent is extreme. JSON without a match needs no reviver, which is several times slower.
const MAYBE_INEXACT = /\d[\d.]{15}|\d[eE][+-]?\d{3,}(?:[\s,\]}]|$)/;

const PRIVATE_MEMBER = /[\s.;{]#[a-z_$]/i;

type Replacer = (this: Record<string, unknown>, key: string, value: unknown) => unknown;

const converting = createReplacer(false);
const preserving = createReplacer(true);

/** Parses JSON. A number that a `number` can't hold becomes a `bigint` or an `ExactDecimal`. */
export function parseJson(json: string): unknown {
  return JSON.parse(json, MAYBE_INEXACT.test(json) ? revive : undefined);
}

/**
 * Serializes a value as the .NET client would: a `bigint` becomes a number, bytes become Base64, and numbers that a node can't store become
 * strings. `undefined` becomes null. Throws a `TypeError` for a value that would lose data.
 */
export function toJson(value: unknown): string {
  return value === undefined ? 'null' : JSON.stringify(value, converting);
}

/**
 * Serializes a job's arguments, which must be a JSON object on the wire.
 *
 * @param isForJavaScript Whether the handler is known to be in JavaScript, where nothing converts a string back into a `Date`, for example.
 * Such values are then rejected.
 */
export function toArgumentsJson(args: unknown, isForJavaScript = false): string {
  if (args === undefined) return '{}';
  const json = JSON.stringify(args, isForJavaScript ? preserving : converting);
  const needsWrapper = !json.startsWith('{') || (isForJavaScript && (isWrapper(args) || hasNullMarker(args)));
  return needsWrapper ? `{"${VALUE_ARGUMENT}":${json}}` : json;
}

/** Reverses `toArgumentsJson`. */
export function parseArguments(json: string): unknown {
  const args = parseJson(json || '{}');
  if (isWrapper(args)) return args[VALUE_ARGUMENT];
  if (!hasNullMarker(args)) return args;
  const { [NULL_ARGUMENT]: isNull, ...members } = args;
  return isNull === true ? null : members;
}

/** Returns the text of a workflow document, which may be YAML, JSON or an object. */
export function toDocument(document: string | object): string {
  if (typeof document === 'string') return document;
  return types.isUint8Array(document) ? new TextDecoder().decode(document) : toJson(document);
}

function isWrapper(args: unknown): args is Record<typeof VALUE_ARGUMENT, unknown> {
  return typeof args === 'object' && args !== null && VALUE_ARGUMENT in args && Object.keys(args).length === 1;
}

function hasNullMarker(args: unknown): args is Record<typeof NULL_ARGUMENT, unknown> {
  return typeof args === 'object' && args !== null && NULL_ARGUMENT in args;
}

function revive(_key: string, value: unknown, context?: { source: string }): unknown {
  return typeof value === 'number' && context ? readNumber(context.source, value) : value;
}

function createReplacer(preservesTypes: boolean): Replacer {
  return function (key, value) {
    // `value` is the result of `toJSON`, if the member has that method.
    const original = this[key];
    if (!key.isWellFormed()) reject(key.toWellFormed(), 'its name has half of a surrogate pair');
    if (isConverted(original)) {
      if (original instanceof ExactDecimal) return replaceNumber(key, original, preservesTypes);
      if (value === null || value === undefined) reject(key, 'it is an invalid Date, or its toJSON method returns nothing');
      if (preservesTypes) reject(key, `the handler would not receive a ${nameOf(original)}. Convert it to a string or to plain data`);
      if (types.isUint8Array(original)) return Buffer.from(original).toString('base64');
    }
    // Some applications give BigInt.prototype a toJSON method.
    if (typeof original === 'bigint') value = original;
    if (typeof value === 'bigint' || (typeof value === 'number' && !isOrdinary(value))) return replaceNumber(key, value, preservesTypes);
    if (value === undefined && Array.isArray(this)) reject(key, 'it is undefined in an array. Use null');
    const loss = describeLoss(value);
    return loss === undefined ? value : reject(key, `it ${loss}`);
  };
}

function isConverted(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false;
  return ('toJSON' in value && typeof value.toJSON === 'function') || (ArrayBuffer.isView(value) && types.isUint8Array(value));
}

function isOrdinary(value: number): boolean {
  const magnitude = Math.abs(value);
  return magnitude <= Number.MAX_SAFE_INTEGER && (magnitude > 1e-280 || magnitude === 0);
}

function replaceNumber(key: string, value: number | bigint | ExactDecimal, preservesTypes: boolean): unknown {
  const text = value.toString();
  if (!fitsNode(text)) {
    if (preservesTypes) reject(key, 'it is NaN, infinite or near the limits of a number, and would arrive as a string. Use null instead');
    return text;
  }
  // Its digits would be read as another integer, because a reader can't tell them from those of a 64-bit ID.
  if (typeof value === 'number' && readNumber(text, value) !== value) {
    reject(key, 'it is an integer beyond Number.MAX_SAFE_INTEGER, whose last digits are rounded. Use a bigint or a string');
  }
  return rawJSON(text);
}

function reject(key: string, reason: string): never {
  throw new TypeError(`${key === '' ? 'The value' : `'${key}'`} cannot be written as JSON, because ${reason}.`);
}

function describeLoss(value: unknown): string | undefined {
  if (typeof value === 'string') return value.isWellFormed() ? undefined : 'has half of a surrogate pair. Cut strings between characters';
  if (typeof value === 'function' || typeof value === 'symbol') return `is a ${typeof value}`;
  if (typeof value !== 'object' || value === null) return undefined;
  if (Array.isArray(value)) {
    return Object.keys(value).length > value.length ? 'is an array with named properties. Copy it with [...array]' : undefined;
  }
  if (hidesState(value)) return describeInstance(value);
  const hasSymbols = Object.getOwnPropertySymbols(value).some((symbol) => Object.prototype.propertyIsEnumerable.call(value, symbol));
  return hasSymbols ? 'has a symbol as a key. Use strings as keys' : undefined;
}

// JSON.stringify sees only an object's own properties. Any method or getter may expose other state, such as the entries of a Map.
function hidesState(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null;
  // The last test finds the Object.prototype of another realm, such as a Jest test.
  if (prototype === Object.prototype || prototype === null || Object.hasOwn(prototype, 'isPrototypeOf')) return false;
  return Reflect.ownKeys(prototype).some((name) => name !== 'constructor')
    || PRIVATE_MEMBER.test(String(prototype.constructor))
    || hidesState(prototype);
}

function describeInstance(value: object): string {
  if (types.isMap(value)) return 'is a Map. Convert it with Object.fromEntries';
  if (types.isSet(value) || types.isTypedArray(value)) return 'is a Set or a typed array. Convert it with Array.from';
  if (types.isPromise(value)) return 'is a Promise. Await it first';
  if (value instanceof Error) return 'is an Error. Throw it, or pass its message';
  return `is a ${nameOf(value)}, which has methods, getters or private fields. Copy its data into a plain object`;
}

function nameOf(value: object): string {
  const name = (value.constructor as { name?: string } | undefined)?.name ?? '';
  return name === '' || name === 'Object' ? 'custom object' : name;
}
