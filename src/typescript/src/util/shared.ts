// Makes several copies of the package behave like one. A monorepo or a bundle often gives the handlers a copy of their own.

/** Returns a value that all copies share. Other versions use it too, so a value whose shape changes needs a new name. */
export function shared<T>(name: string, create: () => T): T {
  const values = globalThis as Record<symbol, T | undefined>;
  return values[keyOf(name)] ??= create();
}

/**
 * Makes `instanceof` recognize the instances of this class from every copy.
 *
 * @param excerpt Source text by which to tell the class of version 0.7, which has no brand, from an unrelated class with the same name.
 */
export function brand(type: { readonly prototype: object }, name: string, excerpt?: string): void {
  const key = keyOf(name);
  Object.defineProperty(type.prototype, key, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: object, value: unknown): boolean {
      // A subclass inherits this method, but must not match every instance of its base class.
      if (this !== type) return Function.prototype[Symbol.hasInstance].call(this, value);
      if (typeof value !== 'object' || value === null) return false;
      return key in value || (excerpt !== undefined && hasClass(value, name, excerpt));
    },
  });
}

function hasClass(value: object, name: string, excerpt: string): boolean {
  const prototype = Object.getPrototypeOf(value) as { constructor?: unknown } | null;
  if (prototype === null) return false;
  const type = prototype.constructor;
  return (typeof type === 'function' && type.name === name && String(type).includes(excerpt)) || hasClass(prototype, name, excerpt);
}

function keyOf(name: string): symbol {
  return Symbol.for(`swim-orchestrator.${name}`);
}
