import { describePool, describeReservations } from '@lic/protocol/internal/api';
import { plain } from '@lic/runtime/internal/text';
import { useState } from 'preact/hooks';
import { coveredBy, demandOf, type Pool, poolKey } from '../../api/pools.ts';
import { nowMs } from '../../page/clock.ts';
import { connection } from '../../page/connection.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { Badge } from '../../parts/blocks.tsx';
import { Meter, Sparkline } from '../../parts/gauges.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Feature } from '../../parts/texts.tsx';
import { numberText } from '../../text/numbers.ts';
import { availabilityOf, hasExpired, timeLeftOf } from './availability.ts';

const coveredShown = 3;
/** The sparklines advance one step in this interval, even if nothing happens. */
const historyStepMs = 5 * 60_000;

interface PoolTableProps {
  readonly pools: readonly Pool[];
  /** The search text, which selects and orders the pools. */
  readonly filter?: string;
  readonly limit?: number;
}

/** Pools with their use. Histories are loaded for the visible rows only. */
export function PoolTable({ pools, filter, limit }: PoolTableProps) {
  const [shown, setShown] = useState<readonly Pool[]>(() => pools.slice(0, 1));
  const feature = [...new Set(shown.map((pool) => pool.feature))].sort();
  const key = JSON.stringify([feature, Math.floor(nowMs.value / historyStepMs)]);
  const history = useAnswer(key, (endpoint, signal) => endpoint.get('history', { feature }, signal));
  const histories = new Map(history.value?.pools.map((pool) => [poolKey(pool), pool.peaks]));
  const line = (pool: Pool) => {
    const peaks = pool.metered ? undefined : histories.get(poolKey(pool));
    return peaks && <Sparkline peaks={peaks} licensed={pool.count === 'uncounted' ? 0 : pool.count} />;
  };
  const columns: readonly Column<Pool>[] = [
    featureColumn,
    { title: 'Availability', kind: 'state', cell: availability },
    { title: 'In use', hint: 'Sort by demand', sortBy: (pool) => -demandOf(pool), cell: inUse },
    ...(pools.some(({ booked }) => booked !== undefined) ? [bookedColumn] : []),
    {
      title: 'Reserved',
      hint: 'Free seats that only certain clients can get',
      kind: 'number',
      sortBy: ({ reserved = 0 }) => reserved,
      cell: reservedCell,
    },
    { title: 'Waiting', kind: 'number', sortBy: ({ queued }) => queued, cell: ({ queued }) => countCell(queued) },
    {
      title: 'At limit',
      hint: 'Checkouts that wait for a limit of the policy',
      kind: 'number',
      isNeededBy: ({ atLimit }) => atLimit !== undefined,
      sortBy: ({ atLimit = 0 }) => atLimit,
      cell: ({ atLimit = 0 }) => countCell(atLimit),
    },
    {
      title: 'Borrowed',
      kind: 'number',
      sortBy: ({ borrowed = 0 }) => borrowed,
      cell: ({ borrowed = 0 }) => countCell(borrowed),
    },
    { title: 'Last 8 hours', kind: 'line', cell: line },
    timeLeftColumn,
  ];
  return (
    <Table
      label="Features"
      columns={columns}
      rows={pools}
      keyOf={poolKey}
      filter={filter}
      limit={limit}
      onShown={setShown}
      empty="No matching features."
    />
  );
}

const bookedColumn: Column<Pool> = {
  title: 'Booked',
  hint: 'Seats that are booked for jobs but not currently checked out. They count as in use.',
  kind: 'number',
  sortBy: ({ booked = 0 }) => booked,
  cell: ({ booked = 0 }) => countCell(booked),
};

export const featureColumn: Column<Pool> = {
  title: 'Feature',
  sortBy: ({ feature }) => feature,
  cell: (pool) => (
    <>
      <Feature feature={pool.feature} version={pool.version} /> <small class="below">{kindText(pool)}</small>
    </>
  ),
};

export const timeLeftColumn: Column<Pool> = {
  title: 'Time left',
  kind: 'number',
  cell(pool) {
    const { tone, text } = timeLeftOf(pool, licenseTimeMs());
    return (
      <span title={timelineText(pool)}>
        {tone === 'neutral' ? <span class="muted">{text}</span> : <Badge tone={tone}>{text}</Badge>}
      </span>
    );
  },
};

/** The licensed seats of a pool over time. */
export function timelineText(pool: Pool): string {
  return pool.count === 0 ? 'no longer licensed' : describePool(pool, licenseTimeMs());
}

/** Licenses expire by the servers' time, not by the user's clock. */
export function licenseTimeMs(): number {
  const time = connection.status.value?.licenseTime;
  return typeof time === 'string' ? Date.parse(time) : nowMs.value;
}

function availability(pool: Pool) {
  const status = connection.status.value;
  if (status === undefined || connection.outage.value !== undefined) return <Badge>Unknown</Badge>;
  const { tone, text } = availabilityOf(pool, licenseTimeMs(), status);
  return <Badge tone={tone}>{text}</Badge>;
}

function inUse(pool: Pool) {
  const { inUse, count } = pool;
  if (count === 'uncounted') return <b>{numberText(inUse)}</b>;
  if (hasExpired(pool, licenseTimeMs()))
    return (
      <>
        <b>{numberText(inUse)}</b> <span class="muted">of 0</span>{' '}
        <small class="below">{numberText(count)} expired</small>
      </>
    );
  return (
    <>
      <b>{numberText(inUse)}</b> <span class="muted">of {numberText(count)}</span>
      <Meter share={inUse / Math.max(1, count)} isFull={inUse >= count} />
    </>
  );
}

function reservedCell(pool: Pool) {
  const unlisted = pool.reservationsCut ? 'Open the feature to see the rules that reserve them' : '';
  return <span title={plain(describeReservations(pool) ?? unlisted)}>{countCell(pool.reserved ?? 0)}</span>;
}

function countCell(count: number) {
  return count === 0 ? <span class="muted zero">0</span> : <b>{numberText(count)}</b>;
}

/** The kind of a pool, unless it has plain seats. */
function kindText(pool: Pool): string {
  const { metered, named, suite } = pool;
  if (metered !== undefined) return metered === 'once' ? 'Units' : `Units per ${metered}`;
  if (named !== undefined) return 'Named users';
  const covered = coveredBy(pool);
  if (covered.length === 0) return '';
  const more = covered.length > coveredShown ? ` and ${covered.length - coveredShown} more` : '';
  return `${suite === undefined ? 'Tokens for' : 'Suite of'} ${plain(covered.slice(0, coveredShown).join(', '))}${more}`;
}
