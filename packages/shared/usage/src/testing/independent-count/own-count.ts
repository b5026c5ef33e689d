import { type ClientLog, type Happening, type Holding, type State, takenBy } from './client-log.ts';
import { poolKeyOf, type Row } from './license-rows.ts';

/** A state during a time that lies within one step of a curve, and one hour of any time zone. */
export interface Piece extends State {
  readonly ms: number;
}

export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

export const sum = <Item>(items: readonly Item[], of: (item: Item) => number): number =>
  items.reduce((all, item) => all + of(item), 0);
export const most = <Item>(items: readonly Item[], of: (item: Item) => number): number =>
  items.reduce((all, item) => Math.max(all, of(item)), 0);

/** Cuts the states of a time into pieces, at every multiple of `gridMs`. */
export function piecesOf({ states }: ClientLog, { fromMs, toMs }: Span, gridMs: number): readonly Piece[] {
  const pieces: Piece[] = [];
  for (const [index, state] of states.entries()) {
    const endMs = Math.min(states[index + 1]?.atMs ?? toMs, toMs);
    for (let atMs = Math.max(state.atMs, fromMs); atMs < endMs; atMs += pieces.at(-1)!.ms)
      pieces.push({ ...state, atMs, ms: Math.min(endMs - atMs, gridMs - (atMs % gridMs)) });
  }
  return pieces;
}

/** What began before the end of a time, and had not ended before its start. It counts for its last row. */
export function happeningsIn({ happenings }: ClientLog, { fromMs, toMs }: Span): readonly Happening[] {
  return happenings
    .filter(({ sinceMs, endMs }) => sinceMs < toMs && endMs >= fromMs)
    .map((one) => ({ ...one, row: (one.moves?.findLast(({ atMs }) => atMs < toMs) ?? one).row }));
}

/** Whether something belongs to a row, or to a feature that the row serves. */
export const isOf = (row: Row, other: Row): boolean => other.key === row.key || poolKeyOf(other) === row.key;

export const licensedIn = (state: State, row: Row): number => state.licensed.get(row.key)?.count ?? 0;

/** The seats or tokens in use, or the units used. */
export function levelIn(state: State, row: Row): number {
  if (row.feature === 'pages') return state.units;
  const holdings = state.holdings.filter((one) => isOf(row, one.row));
  return takenBy(holdings, row.pool === undefined ? 'seats' : 'count');
}

/** Whether nothing of the licensed count of a row's pool is free. */
function isFull(state: State, row: Row): boolean {
  const pool = state.licensed.get(poolKeyOf(row));
  return pool !== undefined && pool.count > 0 && levelIn(state, pool.row) >= pool.count;
}

/** A holding's part of its pool's seats. Sharers split theirs by what they asked for. */
export function partOf({ holdings }: State, holding: Holding): number {
  const sharers = holdings.filter(
    ({ share, row }) => share === holding.share && poolKeyOf(row) === poolKeyOf(holding.row),
  );
  return (takenBy(sharers, 'seats') * holding.seats) / sum(sharers, ({ seats }) => seats);
}

/** The groups of a user; one without a name if there are none. */
export function groupsOf({ policy }: State, user: string): readonly string[] {
  const groups = Object.entries(policy?.groups ?? {}).flatMap(([group, members]) =>
    members.includes(user) ? group : [],
  );
  return groups.length > 0 ? groups : [''];
}

export function causeOf({ code = '' }: Pick<Happening, 'code'>): 'capacity' | 'policy' | 'other' {
  if (['NO_SEATS', 'RESERVED', 'WAIT_OVER', 'NOT_NAMED', 'USED_UP'].includes(code)) return 'capacity';
  return ['EXCLUDED', 'NOT_INCLUDED', 'MAX_REACHED'].includes(code) ? 'policy' : 'other';
}

/** The figures of a row that days and the steps of a curve have. */
export function periodFigures(row: Row, pieces: readonly Piece[], happenings: readonly Happening[]) {
  const own = happenings.filter((one) => isOf(row, one.row));
  const seatsIn = (piece: Piece) => sum(piece.holdings, (one) => (isOf(row, one.row) ? partOf(piece, one) : 0));
  return {
    peak: most(pieces, (piece) => levelIn(piece, row)),
    licensed: most(pieces, (piece) => licensedIn(piece, row)),
    fullMs: sum(pieces, (piece) => (isFull(piece, row) ? piece.ms : 0)),
    seatMs: sum(pieces, (piece) => seatsIn(piece) * piece.ms),
    denied: own.filter((one) => one.kind === 'denial' && causeOf(one) === 'capacity').length,
    units: sum(own, ({ units = 0 }) => units),
  };
}
