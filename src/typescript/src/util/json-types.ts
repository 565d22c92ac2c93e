// Describes to the compiler what json-writer.ts does with a value.
import type { ExactDecimal, JsonNumber } from './numbers.js';

/** Takes the place of a value that is rejected when it is written, such as a function or a `Map`. */
export interface NotJson {
  readonly 'This value cannot be written as JSON': never;
}

/**
 * The type that a result of type `T` has when it arrives. A `Date`, `URL` or `Buffer` becomes a string, a `bigint` may become a number,
 * and `undefined` becomes `null`.
 */
export type Received<T> = unknown extends T ? T : T extends undefined ? null : Parsed<T>;

/** Is `unknown` if arguments of this type can arrive. Otherwise, it is a message, which the compiler quotes in its error. */
export type ArgumentsCheck<Args> =
  [Parsed<Args>] extends [Args] ? OmittedCheck<Args>
  : `${Culprit<Args>} can't arrive as JSON. Declare plain data: string for a Date, URL or Buffer, and number | bigint for a bigint.`;

type Plain = string | number | boolean | null | undefined | readonly Plain[] | { readonly [key: string]: Plain };

type Unwritable = symbol | ((...args: never) => unknown) | (abstract new (...args: never) => unknown)
  | ReadonlyMap<unknown, unknown> | ReadonlySet<unknown> | PromiseLike<unknown> | ArrayBufferLike | ArrayBufferView | RegExp;

// The compiler expands object types and `X[]` only on demand, which lets recursive types through.
type Parsed<T> =
  unknown extends T ? T
  : T extends Plain ? T
  : T extends bigint ? number | bigint
  : T extends ExactDecimal ? JsonNumber
  : T extends Uint8Array ? string
  : T extends { toJSON(...args: never): infer Json } ? Parsed<Json>
  : T extends Unwritable ? NotJson
  : T extends readonly (infer Item)[] ? (Item[] extends T ? Parsed<Item>[] : ParsedMembers<T>)
  : T extends object ? ParsedMembers<T>
  : T;

type ParsedMembers<T> = { [Key in keyof T]: Parsed<T[Key]> };

type OmittedCheck<Args> =
  undefined extends Args
    ? [Args] extends [undefined | VoidResult] ? unknown
    : Record<string, never> extends Args ? unknown
    : 'Omitted arguments arrive as {}. Declare an object whose members are optional.'
  : unknown;

type VoidResult = ReturnType<() => void>;

type Culprit<Args> =
  [Args] extends [bigint | Unwritable | readonly unknown[] | { toJSON: unknown }] ? 'The argument'
  : [ChangedKeys<Args>] extends [never] ? 'The argument'
  : `The argument '${ChangedKeys<Args>}'`;

type ChangedKeys<T> = { [Key in keyof T & string]: [Parsed<T[Key]>] extends [T[Key]] ? never : Key }[keyof T & string];
