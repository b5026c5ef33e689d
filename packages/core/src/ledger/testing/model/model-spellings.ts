import { foldedNamesVersion } from '../../contract/ledger-versions.ts';
import type { Name, Share } from './model-records.ts';
import { ModelResets } from './model-resets.ts';
import { isNamed, type ModelPool, poolsOf, sharingOf } from './model-terms.ts';

/** Finds the user in the terms of a share, or of seats that only linger. */
const userInTerms = /(?<=^\d+ share user\S* )[^,]+|^\S+(?= on )/;

const withUser = (terms: string, user: string): string => terms.replace(userInTerms, () => user);

/** How the model's seats follow a change of `domains`. Its policies list either no domain, or always the same ones. */
export class ModelSpellings extends ModelResets {
  protected followDomains(): void {
    const domains = (this.ledgerVersion < foldedNamesVersion ? undefined : this.policy?.domains) ?? [];
    if (domains.length === this.seatDomains.length) return;
    const owners = new Map(this.names.map((name) => [name, this.seatUser(name.user)]));
    this.seatDomains = domains;
    const named = poolsOf(this.features).filter(isNamed);
    const renamed = new Set<Share>();
    for (const taken of this.#oldestFirst()) {
      const { share, pool } = taken;
      if (share === null || renamed.has(share)) continue;
      renamed.add(share);
      const former = userInTerms.exec(share.terms)?.[0];
      const owner = this.names.find((name) => name.pool === pool && owners.get(name) === former);
      const sharer = 'user' in taken ? taken.user : this.userOf(taken);
      const separate = named.some(({ key }) => key === pool) && owner !== undefined ? owner.user : sharer;
      share.terms = withUser(share.terms, this.seatUser(domains.length > 0 ? (former ?? '') : separate));
    }
    for (const one of this.lingering) one.holder = withUser(one.holder, this.seatUser(one.user));
    if (domains.length === 0) return;
    for (const pool of named) this.#joinUses(pool);
    for (const name of this.names.toSorted((a, b) => Number(a.isFree) - Number(b.isFree))) this.#spareOthers(name);
  }

  #oldestFirst() {
    return [...this.held, ...this.borrowed].sort((a, b) => a.order - b.order);
  }

  #sharesOf(pool: string, terms: string): readonly Share[] {
    const shares = this.#oldestFirst().flatMap((one) =>
      one.pool === pool && one.share?.terms === terms ? one.share : [],
    );
    return [...new Set(shares)].sort((a, b) => a.serial - b.serial);
  }

  #joinUses(pool: ModelPool): void {
    const taken = this.#oldestFirst().filter((one) => one.pool === pool.key);
    const usersOf = (share: Share) => taken.filter((one) => one.share === share);
    for (const terms of new Set(taken.flatMap(({ share }) => share?.terms ?? []))) {
      if (!terms.startsWith(sharingOf(['user'], []))) continue;
      const [first, ...others] = this.#sharesOf(pool.key, terms);
      for (const other of others) {
        const uses = usersOf(first!).length + usersOf(other).length;
        if (uses > (pool.parts[0]!.sharersMax ?? uses)) continue;
        for (const one of usersOf(other)) one.share = first!;
      }
    }
  }

  /** Each further seat of the same user becomes spare, and waits for one use that did not fit on the kept seat. */
  #spareOthers(kept: Name): void {
    if (kept.user === '') return;
    const others = this.names
      .filter((name) => name !== kept && name.pool === kept.pool && this.isSameUser(name.user, kept.user))
      .sort((a, b) => Number(a.isFree) - Number(b.isFree));
    const shares = this.#sharesOf(kept.pool, sharingOf(['user'], [this.seatUser(kept.user)])).slice(1);
    for (const [at, name] of others.entries()) {
      name.user = '';
      name.isFree = true;
      name.leaving = shares[at] ?? name.leaving;
    }
  }
}
