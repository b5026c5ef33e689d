import { seededRandom } from '@lic/runtime/internal/virtual';
import type { SeededRandom } from '@lic/testkit';
import { type ActionKind, type FaultKind, isAccountAction } from '../faults/fault-kinds.ts';
import type { Plan } from '../simulation/plan.ts';
import { generateSchedule, type Schedule } from '../simulation/schedule.ts';

/** The faults, actions and settings under which a bug shows. Without them most seeds would not reach it. */
export interface Focus {
  /** The only kinds of fault to inject. Default: whatever the seed has generated. */
  readonly faults?: readonly FaultKind[];
  /** The mean time between two faults, ms. Default 700. */
  readonly everyMs?: number;
  /** How long temporary faults last, ms. Default 20 – 1500. */
  readonly lastsMs?: readonly [number, number];
  /** The only actions of the operator. Default: whatever the seed has generated, except those about accounts and the lease. */
  readonly actions?: readonly ActionKind[];
  readonly plan?: Partial<Omit<Plan, 'raft'>>;
  readonly raft?: Plan['raft'];
}

const everyMsDefault = 700;
const lastsMsDefault = [20, 1_500] as const;
const actionEveryMs = 600;
/** Faults begin once a server is the leader, ms. */
const beginMs = 1_000;
const clients = [1, 2, 3, 4];

/** The schedule of a seed, with the focus of a bug. */
export function focusedSchedule(seed: number, seconds: number, focus: Focus): Schedule {
  const drawn = generateSchedule(seed, seconds);
  const random = seededRandom(seed).fork('focus');
  const { faults, actions, everyMs = everyMsDefault, lastsMs: [leastMs, mostMs] = lastsMsDefault } = focus;
  const { plan } = drawn;
  const server = (): Schedule['faults'][number]['server'] => (random.chance(0.6) ? 'in-control' : random.between(1, 3));
  const times = (kinds: readonly unknown[], meanMs: number): { readonly id: number; readonly atMs: number }[] => {
    const found: { readonly id: number; readonly atMs: number }[] = [];
    if (kinds.length === 0) return found;
    for (let atMs = beginMs; atMs < seconds * 1_000; atMs += Math.round(meanMs * (0.2 + 1.6 * random.float())))
      found.push({ id: found.length + 1, atMs });
    return found;
  };
  return {
    ...drawn,
    clients,
    plan: {
      ...plan,
      servers: 3,
      isNew: true,
      jobs: 0,
      machines: 0,
      ...focus.plan,
      raft: { ...plan.raft, ...focus.raft },
    },
    faults:
      faults === undefined
        ? drawn.faults
        : times(faults, everyMs).map((each) => ({
            ...each,
            kind: random.pick(faults),
            server: server(),
            lastsMs: lasting(random, leastMs, mostMs),
          })),
    actions:
      actions === undefined
        ? drawn.actions.filter(({ kind }) => !isAccountAction(kind) && kind !== 'lease')
        : times(actions, actionEveryMs).map((each) => ({ ...each, kind: random.pick(actions), server: server() })),
  };
}

/** Some faults are very short, because a quick restart leaves the most work in flight. */
function lasting(random: SeededRandom, leastMs: number, mostMs: number): number {
  return Math.round(random.chance(0.2) ? random.float() * leastMs : leastMs + random.float() * (mostMs - leastMs));
}
