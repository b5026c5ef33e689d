import { type Day, dayOf } from '../../input/calendar.ts';
import type { Holding } from '../../journal/entries.ts';
import { isPermanent, latest, termOf } from './holding.ts';

/** The three-way merge of two lists of holdings that were both made from `base`. Undefined if they conflict. */
export function mergeHoldings(
  lists: Readonly<Record<'ours' | 'base' | 'theirs', readonly Holding[]>>,
  today: Day,
): Holding[] | undefined {
  const { base } = lists;
  const [ours, theirs] = [new Side(base, lists.ours, today), new Side(base, lists.theirs, today)];
  // Any order drops holdings that have ended. Others are missing because a renewal or a correction has changed them.
  if (theirs.removed.some((one) => ours.removed.includes(one) && lasts(one, today))) return undefined;
  const dropped = new Set(theirs.removed.map((one) => ours.kept.get(one)));
  const merged = [
    ...lists.ours
      .filter((one) => !dropped.has(one))
      .map((one) => follow(one, { own: ours, other: theirs, yields: false })),
    ...theirs.added.map((one) => follow(one, { own: theirs, other: ours, yields: true })),
  ];
  const holdings = merged.filter((one) => one !== undefined);
  return holdings.length < merged.length ? undefined : holdings.sort((a, b) => dayOf(a.from) - dayOf(b.from));
}

const lasts = ({ renews, until }: Holding, today: Day) => renews || dayOf(until) >= today;
const seatsText = ({ product, quantity, from, until, renews }: Holding) =>
  [product, quantity, from, until, renews].join();
const termsText = ({ edition, maintenance }: Holding) => JSON.stringify([edition, maintenance]);

/** The changes that one side of a merge has made to the base's holdings. */
class Side {
  readonly base: readonly Holding[];
  /** Maps a base holding to this side's with the same seats and days. Edition and maintenance may differ. */
  readonly kept = new Map<Holding, Holding>();
  readonly removed: readonly Holding[];
  readonly added: Holding[];
  readonly #today: Day;

  constructor(base: readonly Holding[], holdings: readonly Holding[], today: Day) {
    this.base = base;
    this.#today = today;
    this.added = [...holdings];
    for (const textOf of [(one: Holding) => seatsText(one) + termsText(one), seatsText]) {
      const texts = this.added.map(textOf);
      for (const old of base.filter((one) => !this.kept.has(one))) {
        const at = texts.indexOf(textOf(old));
        if (at === -1) continue;
        texts.splice(at, 1);
        for (const match of this.added.splice(at, 1)) this.kept.set(old, match);
      }
    }
    this.removed = base.filter((one) => !this.kept.has(one));
  }

  /** The holding of the base that this one is, or that a renewal or a reduction has made it from. */
  originOf(holding: Holding): Holding | undefined {
    return (
      [...this.kept].find(([, one]) => one === holding)?.[0] ??
      closest(
        holding,
        this.removed.filter((one) => lasts(one, this.#today)),
      )
    );
  }

  /** The reverse of {@link originOf}. */
  successorOf(old: Holding): Holding | undefined {
    if (!lasts(old, this.#today)) return this.kept.get(old);
    return (
      this.kept.get(old) ??
      closest(
        old,
        this.added.filter((one) => lasts(one, this.#today)),
      )
    );
  }
}

function closest(holding: Holding, others: readonly Holding[]): Holding | undefined {
  const alike = others.filter((one) => one.product === holding.product && termOf(one) === termOf(holding));
  return alike.find((one) => termsText(one) === termsText(holding)) ?? alike[0];
}

/**
 * Gives a holding the edition and maintenance that the other side has given its origin. Undefined if both sides have
 * changed its maintenance. If both have changed its edition, the side that `yields` takes the other's.
 */
function follow(
  holding: Holding,
  { own, other, yields }: { own: Side; other: Side; yields: boolean },
): Holding | undefined {
  const origin = own.originOf(holding);
  if (origin === undefined) return followAsAddOn(holding, other);
  const changed = other.successorOf(origin) ?? origin;
  const takesEdition = changed.edition !== origin.edition && (yields || holding.edition === origin.edition);
  const { edition } = takesEdition ? changed : holding;
  if (holding.maintenance === undefined) return { ...holding, edition };
  const ends = new Map(Object.entries(holding.maintenance));
  for (const [feature, end] of ends) {
    const [old, next] = [endIn(origin, feature), endIn(changed, feature)];
    if (next === old) continue;
    if (end !== old) return undefined;
    ends.set(feature, next);
  }
  return { ...holding, edition, maintenance: Object.fromEntries(ends) };
}

/** A feature's last day of maintenance. If the edition lacks the feature, it is the date that an update would give. */
function endIn({ maintenance = {} }: Holding, feature: string): string | null {
  return latest(Object.hasOwn(maintenance, feature) ? [maintenance[feature]] : Object.values(maintenance));
}

/**
 * Merges an add-on. It follows the holding whose edition it shares, if both are permanent or both rented. It also loses
 * a shared maintenance date that is taken back, but gains nothing from a renewal that did not have it.
 */
function followAsAddOn(holding: Holding, other: Side): Holding {
  const peers = other.base.filter(
    (one) => one.product === holding.product && one.edition === holding.edition && other.successorOf(one),
  );
  const peer = closest(holding, peers) ?? peers.find((one) => isPermanent(one) === isPermanent(holding));
  const { edition } = (peer && other.successorOf(peer)) ?? holding;
  if (holding.maintenance === undefined) return { ...holding, edition };
  const ends = Object.entries(holding.maintenance).map(([feature, end]) => {
    const sharing = other.base.filter((one) => end !== null && endIn(one, feature) === end);
    const next = latest(sharing.map((one) => endIn(other.successorOf(one) ?? one, feature)));
    return [feature, sharing.length > 0 && latest([end, next]) === end ? next : end] as const;
  });
  return { ...holding, edition, maintenance: Object.fromEntries(ends) };
}
