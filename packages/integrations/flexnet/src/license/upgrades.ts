import { type Entry, productOf } from './entries.ts';
import type { Notes } from './notes.ts';
import type { Seats } from './seats.ts';
import { compareDecimal } from './versions.ts';

/** Seats of a line, without those that were upgraded. */
interface Counted extends Seats {
  count: number | 'uncounted';
  readonly at: number;
}

/** The seats of a product that can be upgraded, by version, in the order of their lines. */
type ByVersion = Map<string, Counted[]>;

/** Applies UPGRADE lines: each moves seats of the nearest earlier line with an old version. */
export function moveUpgraded(entries: readonly Entry[], notes: Notes): readonly Seats[] {
  const seats: Counted[] = [];
  const bought = new Map<string, ByVersion>();
  const upgraded = new Map<string, ByVersion>();
  const add = (to: Map<string, ByVersion>, entry: Entry, count: number | 'uncounted'): void => {
    const { name, version } = entry;
    const own = { name, version, count, entry, at: seats.length };
    seats.push(own);
    if (count === 'uncounted') return;
    const product = productOf(entry);
    const versions: ByVersion = to.get(product) ?? new Map<string, Counted[]>();
    to.set(product, versions);
    const same = versions.get(version);
    if (same === undefined) versions.set(version, [own]);
    else same.push(own);
  };
  for (const entry of entries) {
    const { line, name, version, fromVersion, count } = entry;
    if (fromVersion === undefined) {
      add(bought, entry, count);
      continue;
    }
    const product = productOf(entry);
    // Upgraded seats are upgraded again only if there are no others.
    const source = closest(bought.get(product), entry) ?? closest(upgraded.get(product), entry);
    if (source === undefined || source.count === 'uncounted' || count === 'uncounted') {
      const why =
        count === 'uncounted'
          ? 'it does not specify a seat count'
          : `no line before it has counted seats of ${name} from version ${fromVersion} to below ${version}`;
      notes.add(line, 'UPGRADE', `This line was omitted: ${why}.`);
      continue;
    }
    const moved = Math.min(count, source.count);
    if (moved < count)
      notes.add(
        line,
        'UPGRADE',
        `Only ${moved} of ${count} seats were upgraded, because ${notes.nameOf(source.entry.line)} has no more seats to upgrade.`,
      );
    source.count -= moved;
    if (source.count === 0)
      notes.add(
        source.entry.line,
        source.entry.keyword,
        `${notes.nameOf(line, 'Line')} upgrades all seats of this line to version ${version}.`,
      );
    add(upgraded, entry, moved);
  }
  return seats.filter(({ count }) => count !== 0);
}

/** The last line with a version to upgrade and seats left. */
function closest(versions: ByVersion | undefined, { fromVersion = '0', version }: Entry): Counted | undefined {
  let found: Counted | undefined;
  for (const [old, lines] of versions ?? []) {
    if (compareDecimal(fromVersion, old) > 0 || compareDecimal(old, version) >= 0) continue;
    while (lines.at(-1)?.count === 0) lines.pop();
    const last = lines.at(-1);
    if (last !== undefined && (found === undefined || found.at < last.at)) found = last;
  }
  return found;
}
