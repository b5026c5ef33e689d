import type { UserNames } from '../../policy/user-names.ts';
import { foldedNamesVersion, manyKeysVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { KeyStanding } from '../contract/personal-keys.ts';
import type { FieldStream } from './field-stream.ts';
import { flag } from './record-fields.ts';
import { type SeatNames, seatName } from './seat-names.ts';
import { MultisetHash, RecordHash } from './state-hash.ts';

/** Stored as the index in this list: only ever append. */
const statuses = ['current', 'replaced', 'removed'] as const;

/** Added to the status of a key: the time at which its expiry was set follows. */
const sinceFollows = 16;
/** Added to the status of a key that was issued for a service. */
const serviceMark = 32;

/** A stored personal key. It is never changed in place, so a list of keys stays valid. */
export interface StoredKey {
  readonly name: string;
  readonly key: string;
  readonly isJob: boolean;
  /** Whether requests with the key may name other users. From ledger version 16 on. */
  readonly isService: boolean;
  /** License time at which the key expires; undefined: never. */
  readonly untilMs: number | undefined;
  /** License time at which `untilMs` was set. From ledger version 16 on. */
  readonly sinceMs?: number | undefined;
  readonly status: (typeof statuses)[number];
}

/** A placeholder for the key while reading. Its values are ignored. */
const unread: StoredKey = { name: '', key: '', isJob: false, isService: false, untilMs: undefined, status: 'current' };

/** The personal keys of a customer with hosted seats. From ledger version 13 on. */
export class PersonalKeyTable {
  /** Whether the license key takes no seats. */
  isRequired = false;
  /** The newest key of each name, by its public key, the oldest first. */
  readonly current = new Map<string, StoredKey>();
  /** Replaced and removed keys by their public key, in the order in which they ended. */
  readonly former = new Map<string, StoredKey>();
  /** The current keys by their canonical name. Derived. */
  readonly #byName = new Map<string, readonly StoredKey[]>();
  /** The number of former keys by their spelling. Derived. */
  readonly #formerBySpelling = new Map<string, number>();
  readonly #ledgerVersion: () => number;
  #names: UserNames | undefined;
  /** The result of `removedUsers`, until the keys or the spellings change. Derived. */
  #removed: { readonly names: SeatNames; readonly users: ReadonlySet<string> } | undefined;
  readonly #sum = new MultisetHash();
  readonly #hash = new RecordHash();

  /** @param ledgerVersion Returns the active ledger version. */
  constructor(ledgerVersion: () => number) {
    this.#ledgerVersion = ledgerVersion;
  }

  /** The most names that may have a key. */
  get currentMax(): number {
    const { personalKeysMax, smallPersonalKeysMax } = ledgerLimits;
    return this.#ledgerVersion() < manyKeysVersion ? smallPersonalKeysMax : personalKeysMax;
  }

  get #formerMax(): number {
    const { formerPersonalKeysMax, smallFormerPersonalKeysMax } = ledgerLimits;
    return this.#ledgerVersion() < manyKeysVersion ? smallFormerPersonalKeysMax : formerPersonalKeysMax;
  }

  get(key: string): StoredKey | undefined {
    return this.current.get(key) ?? this.former.get(key);
  }

  /** The current keys of all equal names: that of the same spelling, then the oldest first. */
  of(name: string): readonly StoredKey[] {
    return [...this.#meantBy(name)].sort((a, b) => Number(b.name === name) - Number(a.name === name));
  }

  /** The keys that a removal of the name ends. None if the name could mean several spellings. */
  removedWith(name: string): readonly StoredKey[] {
    const keys = this.of(name);
    const spellings = new Set(keys.map((stored) => this.#spellingOf(stored.name)));
    return spellings.size > 1 && this.#keepsSpellingsApart() ? [] : keys;
  }

  /** Whether the user has had a key, and has none now. All spellings that are one user of seats count. */
  isRemoved(user: string, names: SeatNames): boolean {
    if (this.#removed?.names !== names) this.#removed = { names, users: this.removedUsers(names) };
    return this.#removed.users.has(seatName(names, user));
  }

  /** The `seatName` of each removed user, supposing that the names in `leaving` are removed too. O(keys). */
  removedUsers(names: SeatNames, leaving: ReadonlySet<string> = new Set()): ReadonlySet<string> {
    const gone = [...this.former.values()].map(({ name }) => name).concat([...leaving]);
    const users = new Set(gone.map((name) => seatName(names, name)));
    for (const { name } of this.current.values()) if (!leaving.has(name)) users.delete(seatName(names, name));
    return users;
  }

  canonical(name: string): string {
    return this.#names?.canonical(name) ?? name;
  }

  /** Compares names by the rules of a new policy. O(keys). */
  compareBy(names: UserNames): void {
    this.#names = names;
    this.#byName.clear();
    for (const stored of this.current.values()) this.#index(stored);
    this.#formerBySpelling.clear();
    for (const stored of this.former.values()) this.#countFormer(stored, 1);
  }

  /** Adds a key, or changes its status. Beyond the limit, the oldest former key is forgotten. */
  set(stored: StoredKey): void {
    this.#removed = undefined;
    const before = this.get(stored.key);
    if (before !== undefined) this.#sum.subtract(this.#hashOf(before));
    if (this.current.delete(stored.key)) this.#unindex(stored);
    this.#sum.add(this.#hashOf(stored));
    if (stored.status === 'current') {
      this.current.set(stored.key, stored);
      this.#index(stored);
      return;
    }
    if (!this.former.has(stored.key)) this.#countFormer(stored, 1);
    this.former.set(stored.key, stored);
    if (this.former.size <= this.#formerMax) return;
    const oldest = this.former.values().next().value!;
    this.former.delete(oldest.key);
    this.#countFormer(oldest, -1);
    this.#sum.subtract(this.#hashOf(oldest));
  }

  /** A hash of all keys. O(1). */
  digest(): string {
    this.#hash.begin();
    this.#hash.end();
    return this.#sum.hexWith(this.#hash);
  }

  /** Reads a block of a snapshot. */
  readBlock(source: FieldStream & { readonly isAtEnd: boolean }): void {
    while (!source.isAtEnd) this.set(streamKey(source, unread));
  }

  /**
   * Keys whose names differ only in case may be those of two people. So a name means the keys of other spellings only if
   * its own never had a key: a repeated removal must not reach the other person.
   */
  #meantBy(name: string): readonly StoredKey[] {
    const equal = this.#equalTo(name);
    if (!this.#keepsSpellingsApart()) return equal;
    const spelling = this.#spellingOf(name);
    const own = equal.filter((stored) => this.#spellingOf(stored.name) === spelling);
    return own.length > 0 || this.#formerBySpelling.has(spelling) ? own : equal;
  }

  /** False under ledger versions that remove keys together if the policy ignores case. */
  #keepsSpellingsApart(): boolean {
    return this.#ledgerVersion() >= foldedNamesVersion;
  }

  #spellingOf(name: string): string {
    return this.#names?.withoutOwnDomain(name) ?? name;
  }

  #countFormer({ name }: StoredKey, change: 1 | -1): void {
    const spelling = this.#spellingOf(name);
    const count = (this.#formerBySpelling.get(spelling) ?? 0) + change;
    if (count === 0) this.#formerBySpelling.delete(spelling);
    else this.#formerBySpelling.set(spelling, count);
  }

  #equalTo(name: string): readonly StoredKey[] {
    return this.#byName.get(this.canonical(name)) ?? [];
  }

  #index(stored: StoredKey): void {
    this.#byName.set(this.canonical(stored.name), [...this.#equalTo(stored.name), stored]);
  }

  #unindex({ name, key }: StoredKey): void {
    const others = this.#equalTo(name).filter((other) => other.key !== key);
    if (others.length === 0) this.#byName.delete(this.canonical(name));
    else this.#byName.set(this.canonical(name), others);
  }

  #hashOf(stored: StoredKey): RecordHash {
    this.#hash.begin();
    streamKey(this.#hash, stored);
    this.#hash.end();
    return this.#hash;
  }
}

/** Streams the stored fields of a key. */
export function streamKey(stream: FieldStream, stored: StoredKey): StoredKey {
  const fields = {
    name: stream.text(stored.name),
    key: stream.text(stored.key),
    isJob: flag(stream, stored.isJob),
    untilMs: stream.uint(stored.untilMs ?? 0) || undefined,
  };
  const marks = (stored.sinceMs === undefined ? 0 : sinceFollows) + (stored.isService ? serviceMark : 0);
  const marked = stream.uint(statuses.indexOf(stored.status) + marks);
  const hasSince = (marked & sinceFollows) !== 0;
  const isService = (marked & serviceMark) !== 0;
  const status = marked < 2 * serviceMark ? statuses[marked % sinceFollows] : undefined;
  if (status === undefined) throw new RangeError('a status of a key that does not exist');
  return { ...fields, isService, status, sinceMs: hasSince ? stream.uint(stored.sinceMs ?? 0) : undefined };
}

export function standingOf({ status, untilMs }: StoredKey, timeMs: number): KeyStanding {
  if (status !== 'current') return status;
  return untilMs !== undefined && untilMs <= timeMs ? 'expired' : 'valid';
}
