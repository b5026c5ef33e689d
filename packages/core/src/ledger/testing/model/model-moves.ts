import { compareVersions } from '../../../license/feature-versions.ts';
import type { Borrowed, Held, Name } from './model-records.ts';
import { ModelRequests } from './model-requests.ts';
import { activeParts, coveredBy, isMetered, nameIn, poolsOf, versionIn } from './model-terms.ts';

const byVersion = (a: string, b: string): number => compareVersions(versionIn(a), versionIn(b));

/** Moves the model's seats and owners between the versions of a feature. */
export class ModelMoves extends ModelRequests {
  /** @param before The keys of the pools before the reload. */
  protected followVersions(before: readonly string[]): void {
    const all = [...this.held, ...this.borrowed];
    const targets = all.map((one) =>
      all
        .filter((other) => other === one || (one.share !== null && other.share === one.share))
        .flatMap(({ pool, origin }) => this.#serving(pool, origin?.pool) ?? [])
        .sort(byVersion)
        .at(-1),
    );
    for (const [at, one] of all.entries()) this.#place(one, targets[at] ?? one.pool);
    for (const one of this.lingering) one.pool = this.#serving(one.pool) ?? one.pool;
    const named = [...new Set(this.names.map(({ pool }) => pool))].sort(byVersion).reverse();
    for (const from of named.filter((key) => before.includes(key))) this.#moveNames(from, []);
    for (const from of named.filter((key) => !before.includes(key)))
      this.#moveNames(
        from,
        this.names.map(({ pool }) => pool),
      );
  }

  protected isLicensed({ pool: key, as, origin }: Held): boolean {
    const pool = this.pool(key);
    if (pool === undefined || byVersion(origin?.pool ?? key, key) > 0) return false;
    return as === null || coveredBy(pool).some(({ name, version }) => `${name} ${version}` === as);
  }

  #serving(key: string, origin = key): string | undefined {
    if (byVersion(key, origin) === 0 && this.pool(key) !== undefined) return key;
    const pools = poolsOf(this.features)
      .filter((pool) => pool.name === nameIn(key) && !isMetered(pool) && byVersion(pool.key, origin) >= 0)
      .sort((a, b) => byVersion(a.key, b.key));
    return (pools.find((pool) => activeParts(pool, this.timeMs).length > 0) ?? pools[0])?.key;
  }

  #place(seats: Held | Borrowed, key: string): void {
    const now = { pool: seats.pool, granted: seats.as ?? seats.pool };
    const { origin = now } = seats;
    // Seats that are back have the license's spelling of their version.
    seats.origin =
      byVersion(origin.pool, now.pool) === 0 && byVersion(origin.granted, now.granted) === 0 ? now : origin;
    seats.pool = key;
    const [pool, { granted }] = [this.pool(key), seats.origin];
    if (pool === undefined || seats.as === null) return;
    const serving = coveredBy(pool)
      .map(({ name, version }) => `${name} ${version}`)
      .filter((as) => nameIn(as) === nameIn(granted) && byVersion(as, granted) >= 0);
    seats.as = serving.sort(byVersion)[0] ?? seats.as;
  }

  /** @param closed The pools that take none of these owners. */
  #moveNames(from: string, closed: readonly string[]): void {
    for (const name of this.names.filter(({ pool }) => pool === from)) {
      const to = this.#serving(from, name.origin) ?? from;
      if (to !== from && !closed.includes(to)) this.#moveName(name, to);
    }
  }

  #moveName(name: Name, to: string): void {
    const other = this.names.find(({ pool, user }) => pool === to && user !== '' && this.isSameUser(user, name.user));
    name.pool = to;
    if (other === undefined) return;
    other.isFree &&= name.isFree;
    this.names = this.names.filter((one) => one !== name);
  }
}
