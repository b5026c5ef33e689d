import type { Focus } from '../focus.ts';
import type { PlantedBug } from '../planted-bug.ts';

const sessions = 'packages/server-app/src/sessions';

/** Four clients take so long to reconnect that leases are extended, and are cut off for longer than a lease. */
const returningSlowly: Focus = {
  faults: ['cutClient'],
  everyMs: 2_500,
  actions: [],
  lastsMs: [2_500, 4_500],
  plan: {
    settings: { leaseMs: 2_000, drift: 0.01, marginMs: 50, allowShortLeases: true, borrowMarginMs: 1_000 },
    hold: { minMs: 5_000, maxMs: 20_000 },
    waitMsMax: 0,
    returnMsOfClient: 400,
  },
};

/** Bugs in the sessions of the leader and of the client. */
export const sessionBugs: readonly PlantedBug[] = [
  {
    name: 'heartbeat-without-round',
    what: "A heartbeat is answered without a quorum's confirmation.",
    breaks: ['I3'],
    focus: {
      faults: ['island'],
      everyMs: 4_000,
      actions: [],
      plan: {
        features: [
          { name: 'compare', version: '1.0', count: 4, leaseSeconds: 1 },
          { name: 'merge', version: '2.0', count: 4, leaseSeconds: 1 },
        ],
        timing: { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 },
        settings: { leaseMs: 2_000, drift: 0.01, marginMs: 50, allowShortLeases: true, borrowMarginMs: 1_000 },
        hold: { minMs: 3_000, maxMs: 20_000 },
        waitMsMax: 0,
      },
    },
    patches: [
      { file: `${sessions}/session-service.ts`, find: 'await this.#parts.consensus.readBarrier();', replace: '' },
    ],
  },
  {
    name: 'answered-while-reclaimed',
    what: "A session's heartbeat is answered although its reclaim is in flight.",
    breaks: ['I3'],
    focus: {
      faults: ['clientPause'],
      everyMs: 400,
      actions: [],
      plan: {
        timing: { roundMs: 50, electionTimeoutMinMs: 250, electionTimeoutMaxMs: 500 },
        hold: { minMs: 3_000, maxMs: 20_000 },
        sync: { minMs: 20, maxMs: 60 },
        latency: { minMs: 0.1, maxMs: 0.5 },
      },
    },
    patches: [
      { file: `${sessions}/holds/hold-timers.ts`, find: '    this.#parts.onReclaiming(session);\n', replace: '' },
    ],
  },
  {
    name: 'holds-not-restarted',
    what: 'A new leader does not restart the holds.',
    breaks: ['I3'],
    focus: {
      faults: ['crash', 'isolate'],
      everyMs: 2_500,
      actions: ['transfer'],
      plan: { hold: { minMs: 3_000, maxMs: 20_000 } },
    },
    patches: [
      {
        file: `${sessions}/holds/hold-timers.ts`,
        find: 'this.#startedMs = activeClock.now();',
        replace: 'this.#startedMs = activeClock.now() - ledger.longestHoldMs();',
      },
    ],
  },
  {
    name: 'heard-not-noted',
    what: "A session's silence is counted from its beginning, not from its last message.",
    breaks: ['I3'],
    focus: { faults: [], actions: [], plan: { hold: { minMs: 3_000, maxMs: 20_000 } } },
    patches: [
      {
        file: `${sessions}/holds/hold-timers.ts`,
        find: '    else watch.lastMessageMs = this.#parts.activeClock.now();\n',
        replace: '',
      },
    ],
  },
  {
    name: 'extension-not-held',
    what: 'Leases are extended for a reconnect storm, but seats are held no longer than before.',
    breaks: ['I3', 'rules'],
    focus: returningSlowly,
    patches: [
      {
        file: 'packages/core/src/ledger/terms/lease-bounds.ts',
        find: 'const extraHoldMs = Math.ceil(state.leaseExtensionMs * (1 + drift));',
        replace: 'const extraHoldMs = 0;',
      },
    ],
  },
  {
    name: 'ending-settled-early',
    what: 'A revoked grant is settled after half of its hold.',
    breaks: ['I3'],
    focus: {
      faults: ['cutClient'],
      everyMs: 500,
      actions: ['revoke'],
      lastsMs: [500, 3_000],
      plan: { hold: { minMs: 3_000, maxMs: 20_000 } },
    },
    patches: [
      {
        file: `${sessions}/holds/hold-timers.ts`,
        find: 'this.#parts.activeClock.now() + holdMs);',
        replace: 'this.#parts.activeClock.now() + holdMs / 8);',
      },
    ],
  },
  {
    name: 'checkin-answered-early',
    what: 'A checkin is answered before it is committed.',
    breaks: ['I4', 'history'],
    focus: { faults: [], actions: [] },
    patches: [
      {
        file: `${sessions}/session-service.ts`,
        find: '    let reply: LedgerReply | undefined;\n',
        replace:
          "    if (message.t === 'checkin') link.send(replyMessage({ id, seq }, { kind: 'done', epoch: message.epoch }));\n    let reply: LedgerReply | undefined;\n",
      },
    ],
  },
  {
    name: 'queue-to-unbound',
    what: 'A freed seat is handed to a session in the queue that is bound nowhere.',
    breaks: ['queue'],
    focus: { faults: ['crash', 'isolate', 'cutClient'], actions: [], plan: { waitMsMax: 10_000 } },
    patches: [
      {
        file: `${sessions}/queue/seat-assigner.ts`,
        find: "return this.#resuming.has(session) ? 'present' : 'absent';",
        replace: "return 'present';",
      },
      {
        file: `${sessions}/queue/seat-assigner.ts`,
        find: 'const epoch = binding?.epoch ?? 0;',
        replace: 'const epoch = this.#parts.ledger.session(entry.session)?.epoch ?? 0;',
      },
    ],
  },
  {
    name: 'head-not-awaited',
    what: 'In a new term a queue is served immediately, past a head that has had no time to resume.',
    breaks: ['queue'],
    focus: {
      faults: ['crash', 'clientPause', 'cutClient'],
      everyMs: 500,
      actions: ['transfer'],
      plan: {
        waitMsMax: 10_000,
        grantsPerClient: 3,
        think: { minMs: 0, maxMs: 200 },
        hold: { minMs: 0, maxMs: 3_000 },
      },
    },
    patches: [
      {
        file: `${sessions}/queue/seat-assigner.ts`,
        find: '#isHeadAwaited = true;',
        replace: '#isHeadAwaited = false;',
      },
    ],
  },
  {
    name: 'one-seat-per-commit',
    what: 'A queue gets one seat for each commit, however many are free.',
    breaks: ['progress'],
    focus: {
      faults: [],
      actions: [],
      plan: {
        features: [{ name: 'compare', version: '1.0', count: 16, leaseSeconds: 4 }],
        latency: { minMs: 20, maxMs: 30 },
        waitMsMax: 10_000,
        grantsPerClient: 8,
        think: { minMs: 0, maxMs: 20 },
        hold: { minMs: 0, maxMs: 20 },
      },
    },
    patches: [
      {
        file: `${sessions}/queue/seat-assigner.ts`,
        find: 'limits.messages.assignmentsInFlightMax',
        replace: '1',
      },
    ],
  },
  {
    name: 'living-process-freed',
    what: 'The leader frees the seats of all processes that it has asked about, not only of those that have ended.',
    breaks: ['I3'],
    focus: {
      faults: ['cutClient', 'clientPause'],
      actions: [],
      plan: {
        machines: 1,
        features: [{ name: 'compare', version: '1.0', count: 2, leaseSeconds: 4 }],
        think: { minMs: 0, maxMs: 200 },
        hold: { minMs: 3_000, maxMs: 20_000 },
        waitMsMax: 0,
      },
    },
    patches: [
      {
        file: `${sessions}/crashes/crashed-processes.ts`,
        find: 'suspects.filter(({ processId }) => ended.includes(processId))',
        replace: 'suspects',
      },
    ],
  },
  {
    name: 'time-leaps',
    what: 'License time follows a leap of all clocks at the same time.',
    breaks: ['I7'],
    focus: { faults: ['clockLeap'], everyMs: 3_000, actions: [] },
    patches: [
      {
        file: 'packages/server-app/src/cluster/clock/license-time.ts',
        find: 'const isPending = leapMs > clockRules.leapMs &&',
        replace: 'const isPending = leapMs > 10_000 * clockRules.leapMs &&',
      },
    ],
  },
  {
    name: 'lease-from-receipt',
    what: "A client's lease counts from the answer to its heartbeat, not from the sending.",
    breaks: ['I3'],
    focus: {
      faults: ['cutClient'],
      everyMs: 600,
      actions: [],
      lastsMs: [1_200, 2_500],
      plan: {
        features: [
          { name: 'compare', version: '1.0', count: 4, leaseSeconds: 1 },
          { name: 'merge', version: '2.0', count: 4, leaseSeconds: 1 },
        ],
        timing: { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 },
        settings: { leaseMs: 2_000, drift: 0.01, marginMs: 50, allowShortLeases: true, borrowMarginMs: 1_000 },
        hold: { minMs: 3_000, maxMs: 20_000 },
        latency: { minMs: 20, maxMs: 80 },
      },
    },
    patches: [
      {
        file: 'packages/client/src/logic/session.ts',
        find: 'this.holdings.confirm(sentMs, clocks, extensionMs);',
        replace: 'this.holdings.confirm(clocks.monotonicMs, clocks, extensionMs);',
      },
    ],
  },
];
