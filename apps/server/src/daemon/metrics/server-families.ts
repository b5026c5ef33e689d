import { productVersion } from '@lic/common/src/system/product-version.ts';
import type { PoolView } from '@lic/core';
import { type Family, type Sample, single } from '@lic/metrics';
import { serverStateSchema } from '@lic/protocol/internal';
import type { ServerReadings } from '@lic/server-app';
import { usageRatio } from '@lic/server-app/internal';

type PoolValue = (pool: PoolView, readings: ServerReadings) => number | undefined;

function perPool(name: string, help: string, value: PoolValue): Family<ServerReadings> {
  return {
    name,
    help,
    labels: ['feature', 'version'],
    *samples(readings) {
      for (const pool of readings.pools) yield [value(pool, readings), pool.feature, pool.version];
    },
  };
}

const ofSeats =
  (value: PoolValue): PoolValue =>
  (pool, readings) =>
    pool.metered === undefined ? value(pool, readings) : undefined;
const ofUnits =
  (value: PoolValue): PoolValue =>
  (pool, readings) =>
    pool.metered === undefined ? undefined : value(pool, readings);
const licensed: PoolValue = (pool, readings) => {
  if (!readings.isUsable(pool)) return 0;
  return pool.count === 'uncounted' ? Infinity : pool.count;
};

function countNotices({ notices }: ServerReadings): Iterable<Sample> {
  const counts = new Map<string, [number, ...string[]]>();
  for (const { code, severity, server = '' } of notices) {
    const key = `${code} ${severity} ${server}`;
    counts.set(key, [(counts.get(key)?.[0] ?? 0) + 1, code, severity, server]);
  }
  return counts.values();
}

/** The metrics that follow from the state of a server. */
export const serverFamilies: readonly Family<ServerReadings>[] = [
  perPool('lic_seats_licensed', 'Licensed seats: +Inf if uncounted, 0 outside the licensed period.', ofSeats(licensed)),
  perPool(
    'lic_seats_in_use',
    'Seats that are held, borrowed or lingering.',
    ofSeats(({ inUse }) => inUse),
  ),
  perPool(
    'lic_seats_reserved',
    'Unused seats that the policy reserves for specific clients.',
    ofSeats(({ reserved = 0 }) => reserved),
  ),
  perPool(
    'lic_seats_usage_ratio',
    'Seats in use as a share of the available seats. Only for pools of three or more floating seats.',
    usageRatio,
  ),
  perPool(
    'lic_checkouts_waiting',
    'Number of queued checkouts that are eligible for seats of this feature version.',
    ofSeats(({ queued }) => queued),
  ),
  perPool('lic_units_licensed', 'Licensed units of a metered feature for the current period.', ofUnits(licensed)),
  perPool(
    'lic_units_used',
    'Metered units consumed in the current period.',
    ofUnits(({ inUse }) => inUse),
  ),
  perPool(
    'lic_feature_expiry_seconds',
    'Time until a feature expires or its seat count drops, excluding any grace period. The value is negative after expiry. The metric is omitted if the feature is permanent or will be replaced by a newer version.',
    (pool, readings) => {
      const expiryMs = readings.expiryMs(pool);
      return expiryMs === null ? undefined : Math.floor((expiryMs - readings.nowMs) / 1000);
    },
  ),
  single('lic_sessions', 'Client sessions in the triad.', ({ summary }) => summary.sessions),
  single('lic_connections', 'Client connections to this server.', ({ connections }) => connections),
  {
    name: 'lic_server_info',
    help: 'Always 1.',
    labels: ['server', 'version'],
    samples: ({ name }) => [[1, name, productVersion]],
  },
  {
    name: 'lic_role',
    help: '1 for the current state of this server, such as in-control or standby.',
    labels: ['role'],
    samples: ({ state }) => serverStateSchema.options.map((role) => [role === state, role]),
  },
  single(
    'lic_quorum',
    '1 if this server is the leader or follows one.',
    ({ state }) => state === 'in-control' || state === 'standby',
  ),
  single(
    'lic_degraded',
    '0 if the triad would survive the loss of any one server, and 1 otherwise. Reported only by the leader.',
    ({ isDegraded }) => isDegraded,
  ),
  single('lic_ready', '1 if /ready returns 200.', ({ isReady }) => isReady),
  single(
    'lic_checkouts_open',
    '0 while checkouts are suspended after the first start or a recovery.',
    ({ summary }) => summary.isOpen,
  ),
  single('lic_drained', '1 if this server is drained.', ({ isDrained }) => isDrained),
  single('lic_term', 'The current Raft term.', ({ consensus }) => consensus?.term),
  single(
    'lic_log_commit_index',
    'The last log entry known to be committed.',
    ({ consensus }) => consensus?.commitIndex,
  ),
  single(
    'lic_log_applied_index',
    'The last log entry that this server has applied.',
    ({ consensus }) => consensus?.appliedIndex,
  ),
  {
    name: 'lic_peer_up',
    help: '1 if connected to this peer.',
    labels: ['peer'],
    samples: ({ peers }) => peers.map(({ name, isUp }) => [isUp, name]),
  },
  {
    name: 'lic_clock_offset_seconds',
    help: "Offset of the peer's clock from this server's clock. Positive if the peer is ahead.",
    labels: ['peer'],
    samples: ({ peers }) =>
      peers.map(({ name, clockOffsetMs }) => [clockOffsetMs && Math.round(clockOffsetMs) / 1000, name]),
  },
  {
    name: 'lic_notices',
    help: 'Unacknowledged notices in `lic status`. Reported only by the leader.',
    labels: ['code', 'severity', 'server'],
    samples: countNotices,
  },
];
