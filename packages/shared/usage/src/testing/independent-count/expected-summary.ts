import type { Query } from '@lic/protocol';
import type { ClientLog, Happening, State, Who } from './client-log.ts';
import { FigureSheet } from './figure-sheet.ts';
import type { Row } from './license-rows.ts';
import { localTime } from './local-time.ts';
import {
  causeOf,
  groupsOf,
  happeningsIn,
  isOf,
  levelIn,
  licensedIn,
  most,
  type Piece,
  partOf,
  periodFigures,
  piecesOf,
  type Span,
  sum,
} from './own-count.ts';
import { quarterMs } from './simulated-site.ts';

export type Question = Omit<Query<'usageSummary'>, 'verb'> & { readonly zone: string; readonly per: 'day' | 'month' };

/** What one user did with one row, in one state of the policy. */
interface Use extends Who, Partial<Pick<Happening, 'kind' | 'code' | 'units'>> {
  readonly row: Row;
  readonly groups: readonly string[];
  readonly seatMs?: number;
  readonly heldMs?: number;
  readonly waitedMs?: number;
}

function groupedBy<Item>(items: readonly Item[], keyOf: (item: Item) => string): ReadonlyMap<string, Item[]> {
  const groups = new Map<string, Item[]>();
  for (const item of items) groups.set(keyOf(item), [...(groups.get(keyOf(item)) ?? []), item]);
  return groups;
}

const people = (uses: readonly Who[]): number => new Set(uses.map(({ user }) => user)).size;
const isUsing = ({ kind }: Use): boolean => kind !== 'denial' && kind !== 'wait';
const isGrant = ({ kind }: Use): boolean => kind === 'grant' || kind === 'borrow';

/** The figures of a summary, by brute force. */
export function expectedSummary(log: ClientLog, span: Span, question: Question): FigureSheet {
  const { feature, features, user, group, zone, per } = question;
  const sheet = new FigureSheet();
  const [whole, happenings] = [piecesOf(log, span, Number.MAX_SAFE_INTEGER), happeningsIn(log, span)];
  const last = whole.at(-1);
  if (last === undefined) return sheet;
  const names = feature === undefined ? features : [feature];
  const isWanted = (row: Row) => names === undefined || names.includes(row.feature) || names.includes(row.pool ?? '');
  const allUses = usesOf(log, whole, happenings, span);
  const uses = allUses.filter(
    (use) => (user ?? use.user) === use.user && (group === undefined || use.groups.includes(group)),
  );
  const part = (use: Use): number => (group === undefined ? 1 : 1 / use.groups.length);
  const quarters = (feature ?? question.detail) === undefined ? [] : piecesOf(log, span, quarterMs);
  const periodOf = (atMs: number) => localTime(zone, atMs).day.slice(0, per === 'day' ? 10 : 7);
  const periods = groupedBy(quarters, ({ atMs }) => periodOf(atMs));
  const hours = groupedBy(feature === undefined ? [] : quarters, ({ atMs }) =>
    String(localTime(zone, atMs).hourOfWeek),
  );

  const rows = [...log.rows.values()];
  for (const row of rows.filter((one) => rows.some((other) => isOf(one, other) && isWanted(other)))) {
    const own = uses.filter((use) => isOf(row, use.row));
    const { peak, fullMs, seatMs, denied } = periodFigures(row, whole, happenings);
    sheet.add(row.key, {
      peak,
      fullMs,
      licensed: licensedIn(last, row),
      ...levelsOf(row, whole),
      ...peopleFigures(own, part),
    });
    for (const [index, piece] of whole.entries())
      if (licensedIn(piece, row) !== (index === 0 ? 0 : licensedIn(whole[index - 1]!, row)))
        sheet.add(row.key, { [`licensed from ${new Date(piece.atMs).toISOString()}`]: licensedIn(piece, row) || -1 });
    if (row.feature === 'own' && whole.some((piece) => licensedIn(piece, row) > 0))
      sheet.add(
        row.key,
        ownersOf(
          last,
          allUses.filter((use) => isOf(row, use.row)),
        ),
      );
    if (row.pool === undefined && row.feature !== 'pages')
      sheet.add(`pool ${row.key}`, { peak, fullMs, seatMs, denied, seats: licensedIn(last, row) });
    for (const [period, pieces] of periods) {
      const then = happenings.filter(({ endMs }) => endMs < span.toMs && periodOf(endMs) === period);
      sheet.add(`${row.key} on ${period}`, periodFigures(row, pieces, then));
    }
    for (const [hour, pieces] of hours) {
      const mean = sum(pieces, (piece) => levelIn(piece, row) * piece.ms) / sum(pieces, ({ ms }) => ms);
      sheet.add(`${row.key} in hour ${hour}`, { mean, peak: most(pieces, (piece) => levelIn(piece, row)) });
    }
  }

  const wanted = uses.filter(({ row }) => isWanted(row));
  for (const use of wanted.filter(isUsing)) {
    const { row, seatMs = 0, heldMs = 0, units = 0 } = use;
    const what = `${row.feature} in ${row.pool ?? 'itself'}`;
    const share = (by: number) => ({ seatMs: by * seatMs, units: by * units, grants: Number(isGrant(use)) });
    sheet.add(`user ${use.user}, ${what}`, { ...share(part(use)), heldMs: part(use) * heldMs });
    sheet.add(`project ${use.project}, ${what}`, share(part(use)));
    for (const payer of group === undefined ? use.groups : [group])
      sheet.add(`group ${payer}, ${what}`, share(1 / use.groups.length));
  }
  const denials = wanted.filter(({ kind }) => kind === 'denial');
  for (const [name, equal] of groupedBy(denials, ({ row, code }) => `${code} of ${row.feature}`))
    sheet.add(name, { times: equal.length, users: people(equal) });
  return sheet;
}

/** Time counts for the groups of each moment. Everything else counts for the groups at its end. */
function usesOf(
  { states }: ClientLog,
  pieces: readonly Piece[],
  happenings: readonly Happening[],
  { toMs }: Span,
): readonly Use[] {
  const held = pieces.flatMap((piece) =>
    piece.holdings.map((holding): Use => {
      const { user, host, project, row, count } = holding;
      const times = { seatMs: partOf(piece, holding) * piece.ms, heldMs: count * piece.ms };
      return { user, host, project, row, groups: groupsOf(piece, user), ...times };
    }),
  );
  const ended = happenings.map((happening): Use => {
    // A new policy denies those who wait before it is on record.
    const state = states.findLast(({ atMs }) => atMs < Math.min(happening.endMs, toMs)) ?? states[0]!;
    const waitedMs = happening.kind === 'wait' ? Math.min(happening.endMs, toMs) - happening.sinceMs : 0;
    return { ...happening, groups: groupsOf(state, happening.user), waitedMs };
  });
  return [...held, ...ended];
}

function levelsOf(row: Row, pieces: readonly Piece[]) {
  const busy = row.feature === 'pages' ? [] : pieces.map((piece) => ({ ms: piece.ms, level: levelIn(piece, row) }));
  const msUpTo = (highest: number) => sum(busy, ({ ms, level }) => (level > 0 && level <= highest ? ms : 0));
  const busyMs = msUpTo(Number.POSITIVE_INFINITY);
  const enoughFor = (percent: number, level = 0): number =>
    100 * msUpTo(level) >= percent * busyMs ? level : enoughFor(percent, level + 1);
  return { busyMs, level95: enoughFor(95), level99: enoughFor(99) };
}

function peopleFigures(uses: readonly Use[], part: (use: Use) => number) {
  const waits = uses.filter(({ kind }) => kind === 'wait');
  const deniedFor = (cause: string) => uses.filter((use) => use.kind === 'denial' && causeOf(use) === cause);
  const denials = ['capacity', 'policy', 'other'].flatMap((cause): [string, number][] => [
    [`denials for ${cause}`, deniedFor(cause).length],
    [`people denied for ${cause}`, people(deniedFor(cause))],
  ]);
  return {
    seatMs: sum(uses, (use) => part(use) * (use.seatMs ?? 0)),
    units: sum(uses, (use) => part(use) * (use.units ?? 0)),
    users: people(uses.filter(isUsing)),
    grants: uses.filter(isGrant).length,
    waits: waits.length,
    waiters: people(waits),
    waitedMs: sum(waits, ({ waitedMs = 0 }) => waitedMs),
    peopleShort: people([...waits, ...deniedFor('capacity')]),
    ...Object.fromEntries(denials),
  };
}

function ownersOf({ owners }: State, uses: readonly Use[]) {
  const idle = owners.filter((owner) => !uses.some((use) => use.user === owner && isUsing(use)));
  return { owners: owners.length, idle: idle.length, ...Object.fromEntries(idle.map((owner) => [`idle ${owner}`, 1])) };
}
