import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { print } from '../../../output/print.ts';
import type { SetupTask } from '../obtain-license.ts';
import { callForMove, reportingOutages } from '../vendor-calls.ts';
import { waitFor } from '../wait-for.ts';
import { HostedServer } from './hosted-server.ts';
import { type Progress, planAfterTrial } from './plan-move.ts';

const pollMs = 1_000;
const unasked = 'This run has registered nothing.';

/**
 * Tries the path and the secret that the backup will need, while the hosted server still serves.
 *
 * @throws `FORBIDDEN` or `NO_SERVER`.
 */
export function tryHostedServer(task: SetupTask, secret: string): Promise<Progress> {
  const startedAtMs = runtime.monotonic();

  async function attempt(): Promise<Progress | string> {
    const { trial } = await callForMove(task, 'moveSale', { key: task.key });
    // The move is accepted already, or the service is of version 0.7.0.
    if (trial === undefined) return { rank: 1 };
    const outcome = await new HostedServer({ ...trial, vendorKey: trial.vendorKeys }, secret, task).askRole();
    const verdict = planAfterTrial(outcome, runtime.monotonic() - startedAtMs);
    switch (verdict.kind) {
      case 'register':
        print('This machine reaches the hosted server, which accepts the secret.');
        return { rank: 1, confirmedAtMs: runtime.monotonic() };
      case 'tryAgain':
        return `Still trying to reach the hosted server: ${verdict.reason}`;
      case 'unknownSecret':
        throw new LicError(
          'FORBIDDEN',
          `This is not the present secret of an administrator of the hosted seats. ${unasked} If no secret is left, the vendor can replace the first administrator's.`,
        );
      case 'lesserRole':
        throw new LicError('FORBIDDEN', `A move needs the role admin, which this administrator lacks. ${unasked}`);
      case 'unreachable':
        throw new LicError(
          'NO_SERVER',
          `This machine has to fetch the backup from the hosted server, but can't reach it: ${verdict.reason} ${unasked} Check the firewall and --proxy, or ask the vendor whether its hosting runs.`,
        );
    }
  }

  return waitFor(pollMs, () => reportingOutages(attempt));
}
