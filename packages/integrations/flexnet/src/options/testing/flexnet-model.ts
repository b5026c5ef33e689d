// FlexNet's rules for options files, after its License Administration Guide. It shares no code with the converter.

/** Somebody who asks for a seat. */
export interface Person {
  readonly user: string;
  readonly host: string;
  readonly address: string;
}

/** The seats of one license line. `names` are the ways in which an options line can select them. */
export interface Pool {
  readonly feature: string;
  readonly count: number;
  readonly names: readonly string[];
}

/** A line of an options file. The target of INCLUDEALL and EXCLUDEALL is empty. */
export interface Option {
  readonly keyword: string;
  readonly count: number | undefined;
  readonly target: string;
  /** `TYPE name`. */
  readonly subject: string;
}

/** A vendor daemon. `groups` maps `GROUP name` and `HOST_GROUP name` to their members. */
export class FlexnetModel {
  readonly #pools: readonly Pool[];
  readonly #options: readonly Option[];
  readonly #groups: Readonly<Record<string, readonly string[]>>;
  /** One for each seat, with the subject that it is reserved for, and its holder. */
  readonly #seats: { readonly pool: Pool; reservedFor?: string; holder?: Person }[];

  constructor(pools: readonly Pool[], options: readonly Option[], groups: Readonly<Record<string, readonly string[]>>) {
    this.#pools = pools;
    this.#options = options;
    this.#groups = groups;
    this.#seats = pools.flatMap((pool) => Array.from({ length: pool.count }, () => ({ pool })));
    for (const { target, subject, count } of options.filter(({ keyword }) => keyword === 'RESERVE')) {
      const free = this.#seats.filter((seat) => seat.pool.names.includes(target) && seat.reservedFor === undefined);
      for (const seat of free.slice(0, count)) seat.reservedFor = subject;
    }
  }

  /** Takes a seat, a reserved one if possible. */
  checkout(person: Person, feature: string): boolean {
    const usable = this.#seats.filter(
      ({ pool, holder }) =>
        pool.feature === feature &&
        holder === undefined &&
        this.#admits(person, pool, '') &&
        this.#isBelowMax(person, pool),
    );
    const seat =
      usable.find(({ reservedFor }) => reservedFor !== undefined && this.#matches(reservedFor, person)) ??
      usable.find(({ reservedFor }) => reservedFor === undefined);
    if (seat !== undefined) seat.holder = person;
    return seat !== undefined;
  }

  /** Whether the lists for borrowing allow it. */
  mayBorrow(person: Person, feature: string): boolean {
    return this.#pools.some((pool) => pool.feature === feature && this.#admits(person, pool, '_BORROW'));
  }

  #linesFor(pool: Pool, keyword: string): readonly Option[] {
    return this.#options.filter(
      (option) =>
        option.keyword === `${keyword}ALL` || (option.keyword === keyword && pool.names.includes(option.target)),
    );
  }

  #admits(person: Person, pool: Pool, suffix: string): boolean {
    const isTheirs = ({ subject }: Option) => this.#matches(subject, person);
    const list = this.#linesFor(pool, `INCLUDE${suffix}`);
    return !this.#linesFor(pool, `EXCLUDE${suffix}`).some(isTheirs) && (list.length === 0 || list.some(isTheirs));
  }

  /** Of the lines for one user or group, the first counts. */
  #isBelowMax(person: Person, pool: Pool): boolean {
    const seen = new Set<string>();
    const everyGroup = Object.keys(this.#groups).filter((name) => name.startsWith('GROUP '));
    return this.#linesFor(pool, 'MAX').every(({ subject: written, target, count = 0 }) =>
      (written === 'GROUP ALL_GROUPS' ? everyGroup : [written.replace('ALL_USERS', person.user)]).every((subject) => {
        if (!this.#matches(subject, person) || seen.has(subject)) return true;
        seen.add(subject);
        const held = this.#seats.filter(
          (seat) =>
            seat.pool.names.includes(target) && seat.holder !== undefined && this.#matches(subject, seat.holder),
        );
        return held.length < count;
      }),
    );
  }

  #matches(subject: string, { user, host, address }: Person): boolean {
    const [type = '', name = ''] = subject.split(' ');
    const values = type === 'USER' || type === 'GROUP' ? [user] : [host, address];
    return (this.#groups[subject] ?? [name]).some((member) =>
      values.some((value) => (member.endsWith('*') ? value.startsWith(member.slice(0, -1)) : value === member)),
    );
  }
}
