import type { PlantedBug } from '../planted-bug.ts';

const ledger = 'packages/core/src/ledger';

/** Bugs in the ledger. */
export const ledgerBugs: readonly PlantedBug[] = [
  {
    name: 'two-servers-exchanged',
    what: 'A reload may exchange the identities of two servers at the same time.',
    breaks: ['I1'],
    focus: { faults: [], actions: ['reload'] },
    patches: [
      {
        file: 'packages/core/src/license/servers/server-changes.ts',
        find: 'return Math.max(added.length, removed.length) <= 1;',
        replace: 'return Math.max(added.length, removed.length) <= 2;',
      },
    ],
  },
  {
    name: 'resume-takes-a-seat',
    what: 'A resume takes another seat.',
    breaks: ['I2', 'rules'],
    focus: { faults: ['crash', 'reset'], actions: [] },
    patches: [
      {
        file: `${ledger}/apply/resume-command.ts`,
        find: 'epoch) + 1;',
        replace: 'epoch) + 1;\n  for (const grant of grantsOf(session)) grant.pool.inUse++;',
      },
    ],
  },
  {
    name: 'epoch-not-raised',
    what: 'A resume does not raise the epoch.',
    breaks: ['rules'],
    focus: { faults: ['crash', 'reset'], actions: [] },
    patches: [{ file: `${ledger}/apply/resume-command.ts`, find: 'epoch) + 1;', replace: 'epoch);' }],
  },
  {
    name: 'older-epoch-served',
    what: 'A connection that a newer one has replaced is served.',
    breaks: ['rules'],
    focus: {
      faults: ['lateFrames', 'slowLink', 'oneWay', 'halfOpen', 'crash', 'reset', 'pause'],
      everyMs: 400,
      actions: [],
      lastsMs: [300, 2_000],
    },
    patches: [
      {
        file: `${ledger}/apply/session-requests.ts`,
        find: '    if (request.epoch !== session.epoch) return superseded;\n',
        replace: '',
      },
    ],
  },
  {
    name: 'repeat-runs-again',
    what: 'A repeated request is run a second time.',
    breaks: ['I5', 'I9', 'progress', 'rules'],
    focus: {
      faults: ['reset', 'crash', 'halfOpen', 'oneWay', 'cutClient'],
      everyMs: 250,
      actions: [],
      plan: { think: { minMs: 0, maxMs: 200 }, latency: { minMs: 1, maxMs: 60 } },
    },
    patches: [
      {
        file: `${ledger}/apply/session-requests.ts`,
        find: 'if (request.seq <= session.lastSeq) return repeat(state, session, request);',
        replace: 'if (request.seq < session.lastSeq) return repeat(state, session, request);',
      },
    ],
  },
  {
    name: 'ended-granted-again',
    what: 'A repeated checkout whose grant has ended since gets a new one.',
    breaks: ['I5', 'rules'],
    focus: {
      faults: ['cutClient', 'reset'],
      everyMs: 200,
      actions: [],
      lastsMs: [1_200, 3_000],
      plan: {
        features: [
          { name: 'compare', version: '1.0', count: 4, leaseSeconds: 1 },
          { name: 'merge', version: '2.0', count: 4, leaseSeconds: 4 },
        ],
        think: { minMs: 0, maxMs: 200 },
        grantsPerClient: 3,
        sync: { minMs: 5, maxMs: 60 },
        latency: { minMs: 1, maxMs: 60 },
      },
    },
    patches: [
      {
        file: `${ledger}/apply/session-requests.ts`,
        find: '  const outcome = session.outcomes.get(request.seq);\n',
        replace:
          "  const outcome = session.outcomes.get(request.seq);\n  if (outcome?.kind === kinds.result && outcome.type === 'ended' && request.kind === 'checkout')\n    return runCheckout(state, session, request);\n",
      },
    ],
  },
  {
    name: 'snapshot-loses-sessions',
    what: 'A server that was restored from a snapshot does not find its sessions.',
    breaks: ['I4', 'I5', 'I9', 'rules'],
    focus: { faults: ['crash', 'diskLost'], actions: [], raft: { snapshotEntries: 5, keepEntries: 0 } },
    patches: [
      {
        file: `${ledger}/snapshot/snapshot-reader.ts`,
        find: 'link: (state, session) => state.sessionsById.defer(session)',
        replace: '',
      },
    ],
  },
  {
    name: 'snapshot-loses-results',
    what: 'A server that was restored from a snapshot does not know which requests it has carried out.',
    breaks: ['I5', 'I9', 'bug', 'rules'],
    focus: {
      faults: ['crash', 'reset', 'diskLost'],
      everyMs: 400,
      actions: [],
      raft: { snapshotEntries: 5, keepEntries: 0 },
    },
    patches: [
      {
        file: `${ledger}/snapshot/snapshot-reader.ts`,
        find: 'link: (_state, result) => linkResult(result)',
        replace: '',
      },
    ],
  },
  {
    name: 'revoke-frees-at-once',
    what: "A revoked grant's seats are free immediately, while its client works on.",
    breaks: ['I3', 'rules'],
    focus: { faults: [], actions: ['revoke'] },
    patches: [
      {
        file: `${ledger}/apply/ending-commands.ts`,
        find: 'makeEnding(state, grant, reason, command.reason);',
        replace: 'endGrant(state, grant, { reason, isUnreported: true });',
      },
    ],
  },
  {
    name: 'time-runs-back',
    what: 'License time follows a clock that is set back.',
    breaks: ['I7', 'rules'],
    focus: { faults: ['clockStep', 'crash'], actions: ['transfer'] },
    patches: [
      {
        file: `${ledger}/terms/license-time.ts`,
        find: 'state.timeMs = Math.max(state.timeMs, Math.floor(at));',
        replace: 'state.timeMs = Math.floor(at);',
      },
      {
        file: 'packages/server-app/src/cluster/clock/license-time.ts',
        find: 'Math.max(wantedMs, licenseTimeMs, previousMs)',
        replace: 'wantedMs',
      },
    ],
  },
  {
    name: 'hold-below-lease',
    what: 'The hold is shorter than the lease.',
    breaks: ['I3', 'rules'],
    focus: {
      faults: ['cutClient'],
      everyMs: 900,
      actions: [],
      lastsMs: [1_500, 4_000],
      plan: { hold: { minMs: 3_000, maxMs: 20_000 } },
    },
    patches: [
      {
        file: `${ledger}/terms/lease-bounds.ts`,
        find: 'Math.ceil(leaseMs * (1 + settings.drift) + settings.marginMs)',
        replace: 'Math.floor(leaseMs * 0.7)',
      },
    ],
  },
  {
    name: 'seat-oversold',
    what: 'A queue entry is served with one seat more than there is.',
    breaks: ['I2', 'I3', 'history', 'rules'],
    focus: { faults: [], actions: [], plan: { waitMsMax: 10_000 } },
    patches: [
      {
        file: `${ledger}/assignment/assignment-search.ts`,
        find: 'return hasRoom(queue.pools.filter(',
        replace: 'return Boolean(queue.pools.filter(',
      },
      {
        file: `${ledger}/checkout/serve-queue.ts`,
        find: 'const source = firstWithSeats(state, sources, claim);',
        replace: 'const source = firstWithSeats(state, sources, { ...claim, count: claim.count - 1 });',
      },
    ],
  },
  {
    name: 'seat-withheld',
    what: 'The last free seat of a pool is denied.',
    breaks: ['history', 'bug', 'progress', 'rules'],
    focus: { faults: [], actions: [] },
    patches: [
      {
        file: `${ledger}/pools/free-seats.ts`,
        find: 'return pool.count - pool.inUse;',
        replace: 'return pool.inUse === 0 ? pool.count : pool.count - pool.inUse - 1;',
      },
    ],
  },
  {
    name: 'seat-leaks',
    what: 'A grant of several seats gives back only one.',
    breaks: ['I2', 'rules'],
    focus: { faults: [], actions: [] },
    patches: [
      { file: `${ledger}/pools/shares.ts`, find: '    pool.inUse -= count;\n', replace: '    pool.inUse -= 1;\n' },
    ],
  },
  {
    name: 'booked-seat-drawn-twice',
    what: 'A seat that is drawn from a booking leaves the count of its pool, but stays in the booking.',
    breaks: ['I2'],
    focus: { faults: [], actions: [], plan: { jobs: 3 } },
    patches: [
      {
        file: `${ledger}/bookings/booked-seats.ts`,
        find: 'booking.count += by;',
        replace: 'booking.count += Math.max(0, by);',
      },
    ],
  },
];
