// Makes several copies of the package behave like one. A monorepo or a bundle often gives the handlers a copy of their own.

/** Returns a value that all copies share. Other versions use it too, so a value whose shape changes needs a new name. */
export function shared<T>(name: string, create: () => T): T {
  const values = globalThis as Record<symbol, T | undefined>;
  return values[keyOf(name)] ??= create();
}

/** Makes `instanceof` recognize the instances of this class from every copy. */
export function brand(type: { readonly prototype: object }, name: string): void {
  const key = keyOf(name);
  Object.defineProperty(type.prototype, key, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: object, value: unknown): boolean {
      // A subclass inherits this method, but must not match every instance of its base class.
      return this === type ? key in Object(value) : Function.prototype[Symbol.hasInstance].call(this, value);
    },
  });
}

function keyOf(name: string): symbol {
  return Symbol.for(`swim-orchestrator.${name}`);
}
