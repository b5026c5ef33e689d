import { seededRandom } from '@lic/runtime/internal/virtual';
import type { SeededRandom } from '@lic/testkit';

/** One direction between two servers. */
export interface Path {
  readonly from: string;
  readonly to: string;
}

/** A lasting condition of disks, processes or the network. Servers are given by name. */
export type Condition =
  | { readonly kind: 'slowSyncs'; readonly servers: readonly string[]; readonly syncMs: number }
  /** Each of the servers is this far from all other servers. */
  | { readonly kind: 'longRoundTrips'; readonly servers: readonly string[]; readonly roundTripMs: number }
  /** Each of the servers runs for `runMs` or up to half as long again, and then stands still for `pauseMs`. */
  | { readonly kind: 'pauses'; readonly servers: readonly string[]; readonly pauseMs: number; readonly runMs: number }
  /** New connections to the servers are dropped, and open ones pass. */
  | { readonly kind: 'firewall'; readonly servers: readonly string[] }
  /** The open connections die silently, again and again, and new ones work. */
  | { readonly kind: 'deadLinks'; readonly paths: readonly Path[] }
  | { readonly kind: 'largeMessagesLost'; readonly paths: readonly Path[] };

/** All that a seed decides before its run. */
export interface Scenario {
  readonly seed: number;
  readonly profile: 'lan' | 'wan';
  readonly conditions: readonly Condition[];
  /** Whether a product takes and returns seats while the conditions last. An idle triad writes no log. */
  readonly isBusy: boolean;
  readonly victim: 'leader' | 'stand-by';
  readonly loss: 'kill' | 'freeze' | 'power cut';
}

const serverNames = ['primary', 'secondary-1', 'secondary-2'];
const kinds: readonly Condition['kind'][] = [
  'slowSyncs',
  'slowSyncs',
  'longRoundTrips',
  'pauses',
  'firewall',
  'deadLinks',
  'largeMessagesLost',
];

/** The bounds that guarantee F8 In sync states. They are copied from its text, and not imported from the servers. */
const bounds = {
  syncMs: 500,
  roundTripMs: { lan: 50, wan: 200 },
  pauseMs: 250,
  runMs: 3_000,
} as const;

/** Generates one condition, or two of different kinds, and the loss that follows. */
export function generateScenario(seed: number): Scenario {
  const random = seededRandom(`in sync ${seed}`);
  const profile = random.pick(['lan', 'wan'] as const);
  const first = random.pick(kinds);
  const second = random.pick(kinds.filter((kind) => kind !== first));
  const chosen = random.chance(0.6) ? [first, second] : [first];
  return {
    seed,
    profile,
    conditions: chosen.map((kind) => generateCondition(kind, profile, random)),
    isBusy: random.chance(0.5),
    victim: random.chance(0.75) ? 'leader' : 'stand-by',
    loss: random.pick(['kill', 'freeze', 'power cut'] as const),
  };
}

function generateCondition(kind: Condition['kind'], profile: Scenario['profile'], random: SeededRandom): Condition {
  const servers = someOf(serverNames, random);
  switch (kind) {
    case 'slowSyncs':
      return { kind, servers, syncMs: around(bounds.syncMs, 4_500, random) };
    case 'longRoundTrips':
      return { kind, servers, roundTripMs: around(bounds.roundTripMs[profile], 900, random) };
    case 'pauses': {
      const runMs = random.pick([1_000, bounds.runMs, bounds.runMs, 8_000]);
      return { kind, servers, pauseMs: around(bounds.pauseMs, 1_500, random), runMs };
    }
    case 'firewall':
      return { kind, servers };
    case 'deadLinks':
    case 'largeMessagesLost':
      return { kind, paths: generatePaths(random) };
  }
}

/** A value below its bound, at it, a little above it, or anywhere up to `max`. */
function around(bound: number, max: number, random: SeededRandom): number {
  const below = random.between(bound / 10, bound);
  const above = random.between(bound, 2 * bound);
  return random.pick([below, bound, above, random.between(bound, max)]);
}

/** At least one of the items, and often all. */
function someOf<Item>(items: readonly Item[], random: SeededRandom): readonly Item[] {
  if (random.chance(0.3)) return items;
  const sure = random.pick(items);
  return items.filter((item) => item === sure || random.chance(0.3));
}

function generatePaths(random: SeededRandom): readonly Path[] {
  const pairs = serverNames.flatMap((from, at) => serverNames.slice(at + 1).map((to) => ({ from, to })));
  return someOf(pairs, random).flatMap((path) => {
    const both = [path, { from: path.to, to: path.from }];
    return random.chance(0.7) ? both : [random.pick(both)];
  });
}

/** Whether F8 promises that the status stays `In sync` under the scenario's conditions. */
export function isWithinBounds({ profile, conditions }: Scenario): boolean {
  return conditions.every((condition) => isHarmless(condition, profile));
}

function isHarmless(condition: Condition, profile: Scenario['profile']): boolean {
  switch (condition.kind) {
    case 'slowSyncs':
      return condition.syncMs <= bounds.syncMs;
    case 'longRoundTrips':
      return condition.roundTripMs <= bounds.roundTripMs[profile];
    case 'pauses':
      return condition.pauseMs <= bounds.pauseMs && condition.runMs >= bounds.runMs;
    case 'deadLinks':
      return true;
    case 'firewall':
    case 'largeMessagesLost':
      return false;
  }
}
