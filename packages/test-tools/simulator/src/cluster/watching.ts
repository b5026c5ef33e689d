/**
 * Overrides some methods of an object. Everything else is delegated to the original, including properties added later.
 */
export function watching<Watched extends object>(watched: Watched, instead: Partial<Watched>): Watched {
  return new Proxy(watched, {
    get: (target, name) => {
      const value: unknown = Reflect.get(instead, name) ?? Reflect.get(target, name, target);
      return typeof value === 'function' && !(name in instead) ? (value.bind(target) as unknown) : value;
    },
  });
}
