import type { SeededRandom } from '@lic/testkit';
import { type ActionKind, episodeFaults, type FaultKind } from '../faults/fault-kinds.ts';

/** Share of the seeds with episodes, and the number of their first fault and action. */
const share = 0.5;
const firstId = 3_000_000;
/** The time before each episode, and its duration, ms. */
const pauseMsMax = 8_000;
const lasts = { minMs: 500, maxMs: 7_000 };
/** The servers notice a step of their clocks within this time, ms. */
const noticedMs = 1_500;

interface Scheduled<Kind> {
  readonly id: number;
  readonly atMs: number;
  readonly kind: Kind;
  readonly server: 'in-control';
}
type ScheduledFault = Scheduled<FaultKind> & { readonly lastsMs: number };
type ScheduledAction = Scheduled<ActionKind>;

interface ClockEpisodes {
  readonly faults: readonly ScheduledFault[];
  readonly actions: readonly ScheduledAction[];
}

/**
 * Full stops and wrong clocks of all servers, one after the other, with the operator's reactions. These commands are
 * sometimes left out, or come at a bad moment.
 */
export function generateClockEpisodes(random: SeededRandom, seconds: number): ClockEpisodes {
  const faults: ScheduledFault[] = [];
  const actions: ScheduledAction[] = [];
  const act = (kind: ScheduledAction['kind'], afterMs: number): void => {
    const atMs = afterMs + random.between(0, 2 * noticedMs);
    if (random.chance(0.8)) actions.push({ id: firstId + actions.length, atMs, kind, server: 'in-control' });
  };
  if (!random.chance(share)) return { faults, actions };
  for (let atMs = random.between(0, pauseMsMax); atMs < seconds * 1_000; atMs += random.between(0, pauseMsMax)) {
    const kind = random.pick(episodeFaults);
    const lastsMs = random.between(lasts.minMs, lasts.maxMs);
    faults.push({ id: firstId + faults.length, atMs, kind, server: 'in-control', lastsMs });
    if (kind === 'wrongYear') act('timeAccept', atMs + noticedMs / 2);
    atMs += lastsMs;
    act(kind === 'fullStop' ? 'timeAccept' : 'timeReset', atMs + noticedMs / 2);
  }
  return { faults, actions: actions.filter(({ atMs }) => atMs < seconds * 1_000) };
}
