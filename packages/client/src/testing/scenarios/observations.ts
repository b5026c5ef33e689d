import { isDeepStrictEqual } from 'node:util';
import type { Fields } from './format.ts';

function hasField(observation: Fields, key: string, value: unknown): boolean {
  if (key === 'says') return (value as string[]).every((part) => String(observation['message']).includes(part));
  return isDeepStrictEqual(observation[key] ?? null, value);
}

/** What the client has done and no step has expected yet, and the names that steps refer to. */
export class Observations {
  readonly #values: Fields;
  readonly #named = new Map<string, Fields>();
  #list: Fields[] = [];

  constructor(values: Fields) {
    this.#values = values;
  }

  add(observation: Fields): void {
    this.#list.push(observation);
  }

  name(name: string, observation: Fields): void {
    this.#named.set(name, observation);
  }

  /** Removes and returns the oldest match. */
  take(pattern: Fields): Fields | undefined {
    const wanted = Object.entries(pattern).map(([key, value]) => [key, this.resolve(value)] as const);
    const at = this.#list.findIndex((one) => wanted.every(([key, value]) => hasField(one, key, value)));
    return at < 0 ? undefined : this.#list.splice(at, 1)[0];
  }

  clear(): void {
    this.#list = [];
  }

  /** Replaces each `$name` and `$name.field`. */
  resolve(template: unknown): unknown {
    return JSON.parse(JSON.stringify(template), (_, value: unknown) => {
      if (typeof value !== 'string' || !value.startsWith('$')) return value;
      const [name = '', field] = value.slice(1).split('.');
      const found = field === undefined ? this.#values[name] : this.#named.get(name)?.[field];
      if (found === undefined) throw new Error(`${value} is not known`);
      return found;
    });
  }

  toString(): string {
    return this.#list.map((one) => JSON.stringify(one)).join('\n');
  }
}
