import { groupBy } from '../conversion/group-by.ts';
import { coveringRange, prefixOf } from './addresses.ts';
import { type Groups, joinedGroup, list } from './groups.ts';
import type { DraftRule } from './policy-draft.ts';
import type { Selector } from './subjects.ts';

/** The rules for one reservation, and how they differ from it. */
export interface Shares {
  readonly shares: readonly { readonly selector: Selector; readonly count: number }[];
  readonly why?: string;
}

/** A range of up to 256 addresses is one network. A wider one would give the seats to strangers. */
const networkBitsMin = 24;

/**
 * Expresses seats that several subjects have together, although a `reserve` rule has one subject. The number of reserved
 * seats stays the same, so everybody else is left as many as before.
 */
export function shareOut(count: number, all: readonly Selector[], groups: Groups, line: number): Shares {
  const distinct = [...new Map(all.map((selector) => [`${selector.by} ${selector.name}`, selector])).values()];
  const selectors = [...groupBy(distinct, dimensionOf).values()].flatMap((same) => joined(same, groups, line));
  const shares = selectors
    .slice(0, count)
    .map((selector, at) => ({ selector, count: Math.ceil((count - at) / selectors.length) }));
  if (selectors.length === 1) return { shares };
  const cause = 'a rule has only one address, range or group, so';
  const parts = shares.slice(0, 5).map((share) => `${share.count} for "${share.selector.name}"`);
  const divided = `${cause} the reserved seats are no longer shared, but divided: ${parts.join(', ')}${shares.length > 5 ? ' and so on' : ''}.`;
  const advice = 'To share the seats, list the machines by name in one host group.';
  if (count >= selectors.length) return { shares, why: `${divided} ${advice}` };
  const network = selectors.every(({ by }) => by === 'address') && coveringRange(selectors.map(({ name }) => name));
  if (network && Number(network.range.split('/')[1]) >= networkBitsMin)
    return {
      shares: [{ selector: { by: 'address', name: network.range }, count }],
      why: `${cause} the seats are reserved for ${network.range}, which also includes other addresses. ${advice}`,
    };
  return {
    shares,
    why: `${divided} None is reserved for ${list(selectors.slice(count).map(({ name }) => name))}. ${advice}`,
  };
}

const dimensionOf = ({ by }: Selector): string => (by === 'group' ? 'user' : by === 'hostGroup' ? 'host' : by);

/** One selector for several of the same property, if there is one. */
function joined(selectors: readonly Selector[], groups: Groups, line: number): readonly Selector[] {
  if (selectors.length === 1) return selectors;
  const dimension = dimensionOf(selectors[0]!);
  if (dimension === 'address') {
    const covering = coveringRange(selectors.map(({ name }) => name));
    return covering?.isWider === false ? [{ by: 'address', name: covering.range }] : selectors;
  }
  if (dimension !== 'user' && dimension !== 'host') return selectors;
  const members = selectors.flatMap((selector) => membersOf(selector, groups));
  const name = joinedGroup(dimension === 'user' ? groups.users : groups.hosts, members, line);
  return [{ by: dimension === 'user' ? 'group' : 'hostGroup', name }];
}

function membersOf({ by, name }: Selector, { users, hosts }: Groups): readonly string[] {
  return by === 'group' || by === 'hostGroup' ? [...(by === 'group' ? users : hosts).get(name)!.names] : [name];
}

/**
 * Notes reservations that one client may match together. FlexNet takes a seat from one of them; in a policy, the seat
 * counts against each.
 */
export function noteOverlaps(
  rules: readonly DraftRule[],
  groups: Groups,
  addNote: (line: number, why: string) => void,
): void {
  const reservations = rules.filter(({ kind }) => kind === 'reserve');
  for (const [feature, own] of groupBy(reservations, (rule) => rule.feature)) {
    const keysOf = ({ selector }: DraftRule): readonly string[] =>
      selector!.by === 'address'
        ? [prefixOf(selector!.name)]
        : membersOf(selector!, groups).map(
            (name) => `${groups.ignoreCaseAt === undefined ? name : name.toLowerCase()}\n`,
          );
    // After sorting, a range is followed by the addresses in it, and a name by itself.
    const keyed = own
      .flatMap((rule) => keysOf(rule).map((key) => ({ key, rule })))
      .sort((a, b) => Number(a.key > b.key) - Number(a.key < b.key));
    const overlaps = new Map<DraftRule, DraftRule>();
    for (const [at, { key, rule }] of keyed.entries()) {
      const next = keyed[at + 1];
      if (next?.key.startsWith(key) && next.rule !== rule) overlaps.set(next.rule, rule);
    }
    // Any user may work on any host.
    for (const rule of own)
      if (dimensionOf(rule.selector!) !== dimensionOf(own[0]!.selector!)) overlaps.set(rule, own[0]!);
    for (const [rule, other] of overlaps)
      if (rule.lines.join() !== other.lines.join())
        addNote(
          rule.lines[0]!,
          `a seat of "${feature}" whose holder also matches line ${other.lines[0]} counts against both reservations. FlexNet counts it against only one, and so keeps more seats reserved.`,
        );
  }
}
