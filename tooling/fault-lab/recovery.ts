import type { StatusReport } from '@lic/protocol';
import { type LabTriad, serverNames } from '../../apps/server/e2e/lab-triad.ts';
import { until } from '../../apps/server/e2e/triad-under-test.ts';
import type { DeskFeature } from './desks/desk-plan.ts';
import type { Desks } from './desks/desks.ts';
import { isWhole } from './servers/wellbeing.ts';

/** The time limit for recovering after the last fault, on a busy machine. */
const recoveryMsMax = 180_000;

/**
 * Waits until a server is in control, all products have ended, every seat is available and all states are equal.
 * Returns the final status.
 */
export async function recover(
  triad: LabTriad,
  desks: Desks,
  features: readonly DeskFeature[],
  withinMs: number = recoveryMsMax,
): Promise<StatusReport> {
  const wholeStatus = (what: string, isSo: (status: StatusReport) => boolean): Promise<StatusReport> =>
    until(
      what,
      async () => {
        const status = await triad.status();
        return isWhole(status) && isSo(status) ? status : undefined;
      },
      withinMs,
    );
  await wholeStatus('all servers are in sync, with a vote each', () => true);
  await desks.close(withinMs);
  // The seats of killed clients have to be reclaimed first.
  await wholeStatus('nobody has a seat', ({ grants }) => grants.length === 0);
  for (const { name, count } of features) {
    await using all = triad.run('desk-1', 'checkout', name, '--count', String(count), '--wait', '30', '--json');
    await all.line('"granted":true');
    await all.stop('SIGINT');
  }
  return await wholeStatus('all servers are in one state', (status) => isOneState(status));
}

/** Stops the servers gracefully, so that their logs are complete. */
export async function stopServers(triad: LabTriad): Promise<void> {
  for (const name of serverNames) process.kill(triad.pidOf(name), 'SIGTERM');
  const haveStopped = async () => serverNames.every((name) => !triad.isUp(name)) || undefined;
  await until('all servers have stopped', haveStopped, recoveryMsMax);
}

function isOneState({ servers, grants }: StatusReport): boolean {
  const [first, ...others] = servers;
  const isSame = others.every(
    ({ lastApplied, stateHash }) => lastApplied === first?.lastApplied && stateHash === first?.stateHash,
  );
  return grants.length === 0 && first?.stateHash !== undefined && isSame;
}
