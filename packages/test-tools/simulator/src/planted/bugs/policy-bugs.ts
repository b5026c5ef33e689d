import type { Focus } from '../focus.ts';
import type { PlantedBug } from '../planted-bug.ts';

const ledger = 'packages/core/src/ledger';

const features = [
  { name: 'compare', version: '1.0', count: 3, leaseSeconds: 2 },
  { name: 'merge', version: '2.0', count: 2, overdraft: 2, leaseSeconds: 2 },
];

/** Queues are long, and the policy changes often. */
const busy: NonNullable<Focus['plan']> = {
  features,
  think: { minMs: 0, maxMs: 200 },
  hold: { minMs: 0, maxMs: 3_000 },
  waitMsMax: 10_000,
  grantsPerClient: 3,
  says: ['project', 'product', 'display'],
};

/** Bugs in how the ledger applies a policy. */
export const policyBugs: readonly PlantedBug[] = [
  {
    name: 'limits-lost-with-snapshot',
    what: 'A server that was restored from a snapshot does not count held seats for the limits of the policy.',
    breaks: ['rules', 'I9', 'bug'],
    focus: {
      faults: ['crash', 'diskLost'],
      everyMs: 1_500,
      actions: ['policy'],
      plan: busy,
      raft: { snapshotEntries: 5, keepEntries: 0 },
    },
    patches: [
      {
        file: `${ledger}/snapshot/snapshot-reader.ts`,
        find: 'link: linkGrant }',
        replace:
          'link(state, grant) {\n    const { policy } = state;\n    state.policy = undefined;\n    linkGrant(state, grant);\n    state.policy = policy;\n  } }',
      },
    ],
  },
  {
    name: 'exclude-ignored-in-queue',
    what: 'A queued checkout that a new policy excludes stays queued, and is served.',
    breaks: ['rules'],
    focus: { faults: [], actions: ['policy'], plan: busy },
    patches: [
      {
        file: `${ledger}/policy/access.ts`,
        find: 'return verdict !== undefined && (verdict.excludedBy ?? verdict.notIncludedBy) !== undefined;',
        replace: 'return verdict === null;',
      },
    ],
  },
  {
    name: 'reservation-ignored',
    what: 'Seats that are reserved go to whoever asks for them.',
    breaks: ['rules'],
    focus: { faults: [], actions: ['policy'], plan: busy },
    patches: [
      {
        file: `${ledger}/policy/reserve-rules.ts`,
        find: 'reservations.kept === 0) return 0;',
        replace: 'reservations.kept >= 0) return 0;',
      },
    ],
  },
  {
    name: 'waiting-not-counted',
    what: 'Queue entries do not count for the limits of a policy, and are served beyond them.',
    breaks: ['rules'],
    focus: { faults: [], actions: ['policy'], plan: busy },
    patches: [
      {
        file: `${ledger}/policy/tallies.ts`,
        find: '(limit.subject, entry.count * price, undefined);',
        replace: '(limit.subject, 0, undefined);',
      },
    ],
  },
  {
    name: 'limit-waiter-forgotten',
    what: 'A checkout that waits for a limit is not admitted when the limit has room again.',
    breaks: ['rules'],
    focus: { faults: [], actions: ['policy'], plan: busy },
    patches: [
      {
        file: `${ledger}/state/limit-waiters.ts`,
        find: '    this.#noteDue(this.#standing.get(key)?.first());\n',
        replace: '',
      },
    ],
  },
  {
    name: 'priority-not-sorted',
    what: 'A new policy with other priorities leaves the queue in the order that it has.',
    breaks: ['rules', 'I9'],
    focus: { faults: [], actions: ['policy'], plan: busy },
    patches: [{ file: `${ledger}/terms/group-queues.ts`, find: '.sort(compareQueued)', replace: '' }],
  },
  {
    name: 'bookings-not-recounted',
    what: 'A sync of the directory leaves booked seats in the reservations and limits of their former groups.',
    breaks: ['rules'],
    focus: {
      faults: [],
      actions: ['groupPolicy', 'members', 'members'],
      plan: { ...busy, grantsPerClient: 1, jobs: 3 },
    },
    patches: [
      {
        file: `${ledger}/apply/members-command.ts`,
        find: '...countedGrants(state),',
        replace: '...[...countedGrants(state)].filter(({ booked }) => !booked),',
      },
    ],
  },
  {
    name: 'policy-widens',
    what: "A policy's limit of the overdraft is mistaken for additional seats.",
    breaks: ['rules'],
    focus: { faults: [], actions: ['policy'], plan: busy },
    patches: [
      {
        file: `${ledger}/terms/fit-pools.ts`,
        find: '  const overdraft = Math.min(\n',
        replace: '  const overdraft = Number.isFinite(pool.overdraftMax) ? pool.overdraftMax + 2 : Math.min(\n',
      },
    ],
  },
];
