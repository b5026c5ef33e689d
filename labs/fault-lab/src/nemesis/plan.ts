import { seededRandom } from '@lic/runtime/internal/virtual';
import { serverNames } from '@lic/support/triad-under-test';
import type { SeededRandom } from '@lic/testkit';

/** Faults that destroy no data. A triad recovers from any combination of them, at any time. */
export const transientFaults = [
  'kill',
  'powerCut',
  'pause',
  'isolate',
  'partition',
  'oneWay',
  'slow',
  'diskFull',
  'fileTooLarge',
  'noDescriptors',
  'refusedCalls',
  'clockOff',
  'cutClients',
  'killClients',
  'pauseClients',
  'flood',
] as const;

/** Faults that destroy a server's data: one at a time, and only while the two others are in sync. */
export const dataLossFaults = ['restored', 'emptied', 'damaged'] as const;

/** All kinds of faults. labs/fault-lab/README.md has a row for each. */
export const faultKinds = [...transientFaults, ...dataLossFaults] as const;

/** One of {@link faultKinds}. */
export type FaultKind = (typeof faultKinds)[number];

/** One fault of the plan. */
export interface PlannedFault {
  readonly kind: FaultKind;
  /** The target, and the other hosts involved. */
  readonly server: string;
  readonly other: string;
  readonly host: string;
  /** Whether it also happens to a server that is starting. */
  readonly restarts: boolean;
  /** The delay from the start of the episode. */
  readonly afterMs: number;
}

/** Overlapping faults. They begin one after another and are healed together. */
export interface Episode {
  readonly faults: readonly PlannedFault[];
  readonly lastsMs: number;
  /** The pause before the next episode, often too short for a recovery. */
  readonly pauseMs: number;
}

const atOnceMax = 3;
const apartMsMax = 1_000;
const lastsMs = { min: 1_000, max: 7_000 };
const pauseMsMax = 3_000;

/**
 * An endless sequence of episodes. The same seed gives the same episodes; every allowed kind of fault occurs before any
 * kind repeats.
 */
export function* planEpisodes(
  seed: number,
  clientHosts: readonly string[],
  allowed: readonly FaultKind[] = faultKinds,
): Generator<Episode, never> {
  const random = seededRandom(seed).fork('nemesis');
  let deck: FaultKind[] = [];
  for (;;) {
    if (deck.length === 0) deck = shuffled(allowed, random);
    const first = deck.shift() as FaultKind;
    const kinds = [first];
    const wanted = random.between(1, atOnceMax);
    while (!destroysData(first) && kinds.length < wanted && deck[0] !== undefined && !destroysData(deck[0]))
      kinds.push(deck.shift() as FaultKind);
    const servers = shuffled(serverNames, random);
    const faults = kinds.map((kind, at): PlannedFault => {
      const [server, other] = [servers[at % 3] as string, servers[(at + 1) % 3] as string];
      const afterMs = at === 0 ? 0 : random.between(0, apartMsMax);
      return { kind, server, other, host: random.pick(clientHosts), restarts: random.chance(0.5), afterMs };
    });
    yield {
      faults: faults.toSorted((a, b) => a.afterMs - b.afterMs),
      lastsMs: random.between(lastsMs.min, lastsMs.max),
      pauseMs: random.between(0, pauseMsMax),
    };
  }
}

/** Whether a fault is one of {@link dataLossFaults}. */
export function destroysData(kind: FaultKind): boolean {
  return (dataLossFaults as readonly FaultKind[]).includes(kind);
}

function shuffled<Item>(items: readonly Item[], random: SeededRandom): Item[] {
  return items
    .map((item) => ({ item, at: random.float() }))
    .sort((a, b) => a.at - b.at)
    .map(({ item }) => item);
}
