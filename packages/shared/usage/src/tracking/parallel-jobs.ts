import { entryOf } from '../records/seat-records.ts';

/** Knows which users hold several grants of a pool on one host. Their repeated denials may be distinct jobs. */
export class ParallelJobs {
  readonly #users = new Map<string, { grants: number; readonly hosts: Map<string, number> }>();

  count({ user, host }: { readonly user: string; readonly host: string }, change: 1 | -1): void {
    const held = entryOf(this.#users, user, () => ({ grants: 0, hosts: new Map<string, number>() }));
    const grants = (held.hosts.get(host) ?? 0) + change;
    held.grants += change;
    if (held.grants === 0) this.#users.delete(user);
    else if (grants === 0) held.hosts.delete(host);
    else held.hosts.set(host, grants);
  }

  has(user: string): boolean {
    const held = this.#users.get(user);
    return held !== undefined && held.grants > held.hosts.size;
  }
}
