/// <reference lib="es2024.string" />
// Checks a value in one pass, and then serializes it without a replacer, which would make JSON.stringify several times slower.
import { types } from 'node:util';
import { ExactDecimal, fitsNode, rawJSON, readNumber } from './numbers.js';

/**
 * What may happen to a value whose type JSON lacks:
 * - `any`: It is converted, because the receiver either converts it back or has the type that arrives.
 * - `numbers`: Only a `bigint` or an `ExactDecimal` is converted. The receiver's type allows for a `number` in its place.
 * - `none`: It is rejected unless it arrives with the same type.
 */
export type Conversions = 'any' | 'numbers' | 'none';

type Key = string | number;

const PRIVATE_MEMBER = /[\s.;{]#[a-z_$]/i;

// This is far deeper than a node accepts, and shallow enough for the stack.
const DEPTH_MAX = 500;

/** Serializes a value. Throws a `TypeError` with the path of the first member that would lose data. */
export function writeJson(value: unknown, conversions: Conversions): string {
  return JSON.stringify(new Converter(conversions).convert(value));
}

class Converter {
  readonly #path: Key[] = [];
  readonly #plainPrototypes = new Set<object | null>();

  constructor(private readonly conversions: Conversions) {}

  /** Returns what `JSON.stringify` must write for the value. Only the objects around a converted member are copied. */
  convert(value: unknown): unknown {
    if (typeof value !== 'object' || value === null) return this.#convertPrimitive(value);
    const { toJSON } = value as { toJSON?: unknown };
    const isBytes = ArrayBuffer.isView(value) && types.isUint8Array(value);
    if (typeof toJSON !== 'function' && !isBytes) return this.#convertObject(value);
    if (value instanceof ExactDecimal) return this.#convertNumber(value);

    const json: unknown = isBytes ? Buffer.from(value).toString('base64') : (toJSON as (key: string) => unknown).call(value, this.#key);
    if (json === null || json === undefined) this.#reject('it is an invalid Date, or its toJSON method returns nothing');
    if (this.conversions !== 'any') {
      this.#reject(`the handler would not receive a ${nameOf(value)}. Convert it to a string or to plain data`);
    }
    return typeof json === 'object' ? this.#convertObject(json) : this.#convertPrimitive(json);
  }

  get #key(): string {
    return String(this.#path.at(-1) ?? '');
  }

  #convertPrimitive(value: unknown): unknown {
    if (typeof value === 'string') {
      return value.isWellFormed() ? value : this.#reject('it has half of a surrogate pair. Cut strings between characters');
    }
    if (typeof value === 'number') return Math.abs(value) <= Number.MAX_SAFE_INTEGER ? value : this.#checkLargeNumber(value);
    if (typeof value === 'bigint') return this.#convertNumber(value);
    return typeof value === 'function' || typeof value === 'symbol' ? this.#reject(`it is a ${typeof value}`) : value;
  }

  #checkLargeNumber(value: number): number {
    if (!Number.isFinite(value)) this.#reject(`it is ${value}, which JSON has no number for. Use null or a string`);
    // Its digits would be read as another integer, because a reader can't tell them from those of a 64-bit ID.
    if (readNumber(String(value), value) !== value) {
      this.#reject('it is an integer beyond Number.MAX_SAFE_INTEGER, whose last digits are rounded. Use a bigint or a string');
    }
    return value;
  }

  #convertNumber(value: bigint | ExactDecimal): object {
    const text = value.toString();
    if (!fitsNode(text)) this.#reject('it is outside the range of numbers that a node stores. Use a string');
    if (this.conversions === 'none' && typeof readNumber(text, Number(text)) !== typeof value) {
      this.#reject('the handler would receive it as another type of number. Convert it to a string');
    }
    return rawJSON(text);
  }

  #convertObject(value: object): object {
    if (this.#path.length === DEPTH_MAX) this.#reject('it contains a circular reference, or is nested too deeply', []);
    return Array.isArray(value) ? this.#convertArray(value) : this.#convertRecord(value as Record<string, unknown>);
  }

  #convertArray(items: readonly unknown[]): readonly unknown[] {
    if (Object.values(items).length > items.length) this.#reject('it is an array with named properties. Copy it with [...array]');
    let copy: unknown[] | undefined;
    for (let index = 0; index < items.length; index++) {
      const item = items[index];
      this.#path.push(index);
      if (item === undefined) this.#reject('it is undefined in an array. Use null');
      const converted = this.convert(item);
      this.#path.pop();
      if (converted !== item) (copy ??= [...items])[index] = converted;
    }
    return copy ?? items;
  }

  #convertRecord(record: Readonly<Record<string, unknown>>): object {
    const prototype = Object.getPrototypeOf(record) as object | null;
    if (prototype !== Object.prototype && !this.#plainPrototypes.has(prototype)) {
      if (hidesState(prototype)) this.#reject(`it ${describeInstance(record)}`);
      this.#plainPrototypes.add(prototype);
    }
    for (const symbol of Object.getOwnPropertySymbols(record)) {
      if (Object.prototype.propertyIsEnumerable.call(record, symbol)) this.#reject('it has a symbol as a key. Use strings as keys');
    }

    let copy: Record<string, unknown> | undefined;
    for (const key in record) {
      // The engine optimizes this call away inside the loop, which it doesn't do for Object.hasOwn.
      if (!Object.prototype.hasOwnProperty.call(record, key)) continue;
      const member = record[key];
      this.#path.push(key);
      if (!key.isWellFormed()) this.#reject('its name has half of a surrogate pair');
      const converted = this.convert(member);
      this.#path.pop();
      if (converted !== member) (copy ??= { ...record })[key] = converted;
    }
    return copy ?? record;
  }

  #reject(reason: string, path: readonly Key[] = this.#path): never {
    const name = path.map((key, index) => (typeof key === 'number' ? `[${key}]` : index === 0 ? key : `.${key}`)).join('');
    throw new TypeError(`${name === '' ? 'The value' : `'${name.toWellFormed()}'`} cannot be written as JSON, because ${reason}.`);
  }
}

// JSON.stringify sees only an object's own properties. Any method or getter may expose other state, such as the entries of a Map.
// Reflection doesn't show private fields, so only the source text reveals those of a class whose methods are all static.
function hidesState(prototype: object | null): boolean {
  // The last test finds the Object.prototype of another realm, such as a Jest test.
  if (prototype === Object.prototype || prototype === null || Object.hasOwn(prototype, 'isPrototypeOf')) return false;
  return Reflect.ownKeys(prototype).some((name) => name !== 'constructor')
    || PRIVATE_MEMBER.test(String(prototype.constructor))
    || hidesState(Object.getPrototypeOf(prototype) as object | null);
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
