import { print } from '@lic/common/src/output/print.ts';
import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import type { SetupTask } from '../obtain-license.ts';
import { callForMove, reportingOutages } from '../vendor-calls.ts';
import { waitFor } from '../wait-for.ts';
import { HostedServer } from './hosted-server.ts';
import { type Progress, planAfterTrial } from './plan-move.ts';

const pollMs = 1_000;
const unasked = 'This command did not register anything with the vendor.';

/**
 * Tries the path and the secret that the backup will need, while the hosted server still serves.
 *
 * @throws `FORBIDDEN` or `NO_SERVER`.
 */
export function tryHostedServer(task: SetupTask, secret: string): Promise<Progress> {
  const startedAtMs = runtime.monotonic();

  async function attempt(): Promise<Progress | string> {
    const { trial } = await callForMove(task, 'moveSale', { key: task.key });
    // The move is accepted already.
    if (trial === undefined) return { rank: 1 };
    const outcome = await new HostedServer({ ...trial, vendorKey: trial.vendorKeys }, secret, task).askRole();
    const verdict = planAfterTrial(outcome, runtime.monotonic() - startedAtMs);
    switch (verdict.kind) {
      case 'register':
        print('The hosted server is reachable and accepted the secret.');
        return { rank: 1, confirmedAtMs: runtime.monotonic() };
      case 'tryAgain':
        return `Still trying to reach the hosted server: ${verdict.reason}`;
      case 'unknownSecret':
        throw new LicError(
          'FORBIDDEN',
          `The secret that you provided is not a current administrator secret for the hosted seats. ${unasked} If all secrets are lost, the vendor can reset the first administrator's secret.`,
        );
      case 'lesserRole':
        throw new LicError(
          'FORBIDDEN',
          `A move requires the admin role, which this administrator does not have. ${unasked}`,
        );
      case 'unreachable':
        throw new LicError(
          'NO_SERVER',
          `This machine needs to fetch the backup from the hosted server, but can't reach it: ${verdict.reason} ${unasked} Check the firewall and --proxy, or ask the vendor whether its hosting service is running.`,
        );
    }
  }

  return waitFor(pollMs, () => reportingOutages(attempt));
}
