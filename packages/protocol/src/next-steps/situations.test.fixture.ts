// Situations of the servers ash, birch and cedar.
import type { NextStep } from '../values.ts';
import { nextSteps } from './next-steps.ts';
import { type InstanceSituation, oneInstance, type ServerSituation, type TriadSituation } from './situation.ts';

export const names = ['ash', 'birch', 'cedar'];
export const recoveredAtMs = Date.parse('2030-01-02T03:04:00Z');

export type Row = Omit<ServerSituation, 'name'>;
export const leader: Row = { state: 'in-control' };
export const standby: Row = { state: 'standby' };
export const isolated: Row = { state: 'isolated' };
export const down: Row = { state: 'unreachable' };
export const empty: Row = { state: 'learner', isEmpty: true };
export const damaged: Row = { state: 'learner', trouble: 'LOG_DAMAGED' };
export const outdated: Row = { state: 'learner', trouble: 'LOG_OUTDATED' };
export const diskFailed: Row = { state: 'isolated', trouble: 'DISK_FAILED' };

/** One instance, whose servers have these states. */
export const triad = (...rows: readonly Row[]): TriadSituation =>
  oneInstance(rows.map((row, at) => ({ name: names[at]!, ...row })));

/** An instance with a leader, and with no members besides these servers. */
export function instance(running: readonly string[], changes: Partial<InstanceSituation> = {}): InstanceSituation {
  return { seen: running, running, serving: running, members: running, recoveredAtMs: null, ...changes };
}

/** The instance that was recovered on cedar. */
export const recovered = (changes: Partial<InstanceSituation> = {}): InstanceSituation =>
  instance(['cedar'], { recoveredAtMs, ...changes });

/** The instance from before that recovery, with these servers running. It needs two for a leader. */
export const old = (...running: readonly string[]): InstanceSituation =>
  instance(running, { members: names, serving: running.length > 1 ? running : [] });

/** These instances as the server `self` sees them. `rows` replaces the states that follow from the instances. */
export function seenBy(
  self: string,
  instances: readonly InstanceSituation[],
  rows: Readonly<Record<string, Row>> = {},
): TriadSituation {
  const own = instances.find(({ running }) => running.includes(self))!;
  const rowOf = (name: string): Row => {
    if (!own.running.includes(name)) return down;
    return own.serving.includes(name) ? standby : isolated;
  };
  const servers = names.map((name) => ({ name, ...(rows[name] ?? rowOf(name)) }));
  return { self, servers, own, others: instances.filter((one) => one !== own) };
}

/** A step as `[KEPT:] ACTION SERVER [OTHER] (WHY)`. */
function outlineOf({ keeps, action, server, other, why }: NextStep): string {
  return [keeps && `${keeps.join('+')}:`, action, server, other, `(${why})`].filter(Boolean).join(' ');
}

export const outline = (situation: TriadSituation): string[] => nextSteps(situation).map(outlineOf);
