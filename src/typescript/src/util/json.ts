import { types } from 'node:util';
import { writeJson } from './json-writer.js';
import { mayHaveInexactNumber, readNumber } from './numbers.js';

/** The name of the single argument that holds a value which isn't an object. */
const VALUE_ARGUMENT = 'swim-value';

/** The name of an extra argument with which a typed flow in .NET says whether the whole object is null. */
const NULL_ARGUMENT = 'swim-null';

/** Parses JSON. A number that a `number` can't hold becomes a `bigint` or an `ExactDecimal`. */
export function parseJson(json: string): unknown {
  // A reviver makes parsing several times slower.
  return JSON.parse(json, mayHaveInexactNumber(json) ? revive : undefined);
}

/**
 * Serializes a value as the .NET client would: a `bigint` becomes a number, and bytes become Base64. `undefined` becomes null. Throws a
 * `TypeError` for a value that would lose data.
 */
export function toJson(value: unknown): string {
  return writeJson(value ?? null, 'any');
}

/** Serializes a checkpoint. The handler reads it back without a declared type, so a value that would change its type is rejected. */
export function toCheckpointJson(value: unknown): string {
  return writeJson(value ?? null, 'none');
}

/**
 * Serializes a job's arguments, which must be a JSON object on the wire.
 *
 * @param isForJavaScript Whether the handler is known to be in JavaScript, where nothing converts a string back into a `Date`, for example.
 * Such values are then rejected.
 */
export function toArgumentsJson(args: unknown, isForJavaScript = false): string {
  if (args === undefined) return '{}';
  const json = writeJson(args, isForJavaScript ? 'numbers' : 'any');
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
