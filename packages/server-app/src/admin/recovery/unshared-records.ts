import type { UsageLine } from '@lic/core';
import { type LostUnits, lostUnits, type UnitRecord } from './lost-units.ts';

/** The most entries that a list shows. */
export const shownMax = 20;

/** The first entries of a list, and its length. */
export interface Excerpt {
  count: number;
  first: string[];
}

type ChangeList = 'licenses' | 'policy' | 'administrators' | 'users';

/** Sums up the usage records that only one of two instances has. */
export class UnsharedRecords {
  readonly unitRecords: UnitRecord[] = [];
  readonly #licenseIdOf: (file: string) => string;
  /** The grants that have not ended, by id. */
  readonly #seats = new Map<string, string>();
  /** By the borrow's id. */
  readonly #borrows = new Map<string, string>();
  /** Borrows from before these records that were returned in them. */
  readonly #returned: string[] = [];
  readonly #changes: Record<ChangeList, Excerpt> = {
    licenses: { count: 0, first: [] },
    policy: { count: 0, first: [] },
    administrators: { count: 0, first: [] },
    users: { count: 0, first: [] },
  };

  constructor(licenseIdOf: (file: string) => string) {
    this.#licenseIdOf = licenseIdOf;
  }

  /** Takes the next record. */
  add(record: UsageLine): void {
    switch (record.kind) {
      case 'granted':
        this.#seats.set(record.grant, seatsText(record));
        return;
      case 'ended':
        this.#seats.delete(record.grant);
        return;
      case 'borrowed':
        this.#borrows.set(record.grant, `${seatsText(record)}, until ${record.until}`);
        return;
      case 'borrowEnded':
        // The other instance lets an expired borrow end, too.
        if (!this.#borrows.delete(record.grant) && record.reason === 'returned')
          this.#returned.push(`${seatsText(record)}: \`lic return ${record.grant}\``);
        return;
      case 'consumed':
      case 'unconsumed':
        this.unitRecords.push(record);
        return;
      case 'license': {
        const more = record.files.length > shownMax ? ` and ${record.files.length - shownMax} more` : '';
        const ids = record.files.slice(0, shownMax).map(this.#licenseIdOf);
        this.#change('licenses', record, `the active licenses became ${ids.join(', ')}${more}`);
        return;
      }
      case 'policy':
        this.#change('policy', record, 'a policy was applied');
        return;
      case 'administrator': {
        const what = record.role === undefined ? 'was removed' : `was given the role ${record.role}`;
        this.#change('administrators', record, `${record.name} ${what}`);
        return;
      }
      case 'seatNamed':
        this.#change('users', record, `${record.user} was assigned a named seat of ${record.feature}`);
        return;
      case 'seatFreed':
        this.#change('users', record, `${record.user} lost a named seat of ${record.feature}`);
        return;
      case 'personalKey':
        this.#change('users', record, `the personal key of ${record.user} was ${record.change}`);
        return;
      default:
        return;
    }
  }

  /** The seats that were granted in these records, and are still held. */
  seats(): Excerpt {
    return excerptOf([...this.#seats.values()]);
  }

  /** @param units Without it, the other side has counted none of these units. */
  lists(
    units: LostUnits = lostUnits(this.unitRecords),
  ): Record<ChangeList | 'borrows' | 'returned' | 'consumed' | 'consumptions' | 'refunds', Excerpt> {
    const consumed = [...units.totals].flatMap(([pool, count]) => (count > 0 ? `${pool}: ${count}` : []));
    return {
      borrows: excerptOf([...this.#borrows.values()]),
      returned: excerptOf(this.#returned),
      consumed: excerptOf(consumed),
      consumptions: unitsExcerpt(units.consumptions),
      refunds: unitsExcerpt(units.refunds),
      ...this.#changes,
    };
  }

  #change(list: ChangeList, { n, at }: UsageLine, text: string): void {
    const excerpt = this.#changes[list];
    if (++excerpt.count <= shownMax) excerpt.first.push(`${text} (record ${n}, ${at})`);
  }
}

/** The seats of a grant or borrow, with their holder. */
export function seatsText(
  seats: Readonly<Record<'user' | 'host' | 'feature' | 'version', string> & { count: number }>,
): string {
  return `${seats.user} on ${seats.host}: ${seats.count} of ${seats.feature} ${seats.version}`;
}

function excerptOf(texts: readonly string[]): Excerpt {
  return { count: texts.length, first: texts.slice(0, shownMax) };
}

function unitsExcerpt(records: readonly UnitRecord[]): Excerpt {
  const textOf = (record: UnitRecord): string =>
    `${seatsText({ user: '', host: '', ...record })} (record ${record.n}, ${record.at})`;
  return { count: records.length, first: records.slice(0, shownMax).map(textOf) };
}
