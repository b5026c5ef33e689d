import type { GrantView, Ledger, PoolView } from '@lic/core';
import { plural, pluralForm } from '@lic/runtime/internal/text';

/** The pools whose seats a preview describes. */
export const previewedPoolsMax = 10;

type Views = Pick<Ledger, 'walkPools' | 'seatsAtEnd'>;

/** What revoking these grants would do. */
export function* revocationPreview(ledger: Views, grants: readonly GrantView[]): Generator<void, string> {
  const [only, other] = grants;
  const ending =
    only !== undefined && other === undefined
      ? endingSentence(only)
      : `${plural(grants.length, 'checkout')} will be revoked, and their applications will be told to stop.`;
  const when = `when ${pluralForm(grants.length, 'it stops', 'its application stops')}, or shortly after its lease expires`;
  const unbooked = grants.some(({ fromBooking }) => fromBooking) ? ['Freed seats do not return to their booking.'] : [];
  return [ending, ...(yield* seatSentences(ledger, grants, when)), ...unbooked].join(' ');
}

function endingSentence({ feature, user, host, via, booked }: GrantView): string {
  if (booked !== undefined)
    return `The booking of ${feature} by ${user} on ${host} will be told to stop. Checkouts that were drawn from it continue.`;
  return via === undefined
    ? `The application that ${user} is running on ${host} will be told to stop using ${feature}.`
    : `The service ${via} on ${host} will be told to stop this use of ${feature} for ${user}.`;
}

/** What returning a borrow would do. `returnsLeft` is undefined if the return counts against no limit. */
export function* returnPreview(
  ledger: Views,
  borrow: GrantView,
  returnsLeft: number | undefined,
): Generator<void, string> {
  return [
    ...(yield* seatSentences(ledger, [borrow], 'immediately')),
    `The application on ${borrow.host} can't be notified and may keep working until the borrow expires.`,
    ...(returnsLeft === undefined ? [] : [`This leaves ${plural(returnsLeft, 'early return')} in this period.`]),
  ].join(' ');
}

const poolName = ({ feature, version }: Pick<PoolView, 'feature' | 'version'>): string => `${feature} ${version}`;

function* seatSentences(ledger: Views, grants: readonly GrantView[], when: string): Generator<void, string[]> {
  const idsByPool = new Map<string, string[]>();
  for (const grant of grants) {
    const name = poolName(grant.takes ?? grant);
    const ids = idsByPool.get(name) ?? [];
    ids.push(grant.id);
    idsByPool.set(name, ids);
    yield;
  }
  const pools: PoolView[] = [];
  for (const pool of ledger.walkPools()) {
    if (idsByPool.has(poolName(pool))) pools.push(pool);
    yield;
  }
  const namesPool = pools.length > 1 || grants.some(({ takes }) => takes !== undefined);
  const sentences = pools
    .slice(0, previewedPoolsMax)
    .flatMap((pool) => poolSentences(ledger, { pool, ids: idsByPool.get(poolName(pool))!, namesPool, when }));
  const omitted = pools.length - previewedPoolsMax;
  return omitted > 0 ? [...sentences, `This also affects ${plural(omitted, 'more feature')}.`] : sentences;
}

interface Ending {
  readonly pool: PoolView;
  readonly ids: readonly string[];
  readonly namesPool: boolean;
  readonly when: string;
}

/** How many seats of one pool become free, and why the others don't. */
function poolSentences(ledger: Views, { pool, ids, namesPool, when }: Ending): string[] {
  const { freed = 0, shared = 0, lingering = 0, assigned = 0 } = ledger.seatsAtEnd?.(ids) ?? {};
  const unit = pool.tokens === undefined ? 'seat' : 'token';
  const ofPool = namesPool ? ` of ${poolName(pool)}` : '';
  const amount = (count: number): string => `${plural(count, unit)}${ofPool}`;
  const { count, inUse, overdraft = 0 } = pool;
  const staysFull = freed > 0 && count !== 'uncounted' && inUse - freed >= count + overdraft;
  return [
    freed === 0 ? `No ${unit}${ofPool} will be freed.` : `${amount(freed)} will be freed ${when}.`,
    shared > 0 &&
      `${amount(shared)} ${pluralForm(shared, 'is', 'are')} shared with another checkout or borrow, and will stay in use.`,
    lingering > 0 && `${amount(lingering)} will linger, because of an earlier checkin.`,
    assigned > 0 &&
      `${amount(assigned)} will stay assigned to ${pluralForm(assigned, 'its named user', 'named users')}.`,
    staysFull && 'More are in use than the license allows, so no one else can check out yet.',
  ].filter((sentence) => sentence !== false);
}
