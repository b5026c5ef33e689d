import { plain, print } from '@lic/common/src/output/print.ts';
import { asOwner } from '@lic/common/src/system/as-owner.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { adminKeyOf } from '@lic/core/internal';
import { ledgerVersions } from '@lic/core/internal/ledger';
import { errorCode, errorMessage, isLicError, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { callOffBody, moveBody } from '@lic/vendor/internal';
import { firstRank, identityFor, newRunId, type SetupTask, type TimedSale } from '../obtain-license.ts';
import { callForMove, reportingOutages, type VendorRoute } from '../vendor-calls.ts';
import { waitFor } from '../wait-for.ts';
import { type Arrived, configureMoved, type SignedMove } from './arrive.ts';
import { administratorsSecret, confirmMove, type MoveOptions } from './consent.ts';
import { HostedBackup } from './hosted-backup.ts';
import { HostedServer } from './hosted-server.ts';
import { awaitsReport, type Progress, planAfterFailedBackup, planStep } from './plan-move.ts';
import { tryHostedServer } from './trial.ts';

const pollMs = 1_000;

type MoveTask = SetupTask & MoveOptions & { readonly backup?: string };

/** Leads a machine from a key for hosted seats to a server that is ready to start. Each step may be repeated. */
export async function moveOut(task: MoveTask, sale: TimedSale): Promise<Arrived> {
  if (task.backup !== undefined)
    throw usageError('A backup is created automatically when hosted seats are moved. Omit --backup.');
  const taken = task.site.find(({ vendor }) => vendor === sale.vendor);
  if (taken !== undefined)
    throw usageError(
      `Hosted seats can only be moved to new servers, but this machine already has a server for ${sale.vendor}, configured in ${taken.path}.`,
    );
  await confirmMove(task);
  const secret = await administratorsSecret(task);
  return asOwner(task.first, () => register(task, sale, secret));
}

async function register(task: MoveTask, sale: TimedSale, secret: string): Promise<Arrived> {
  const server = await identityFor(task, sale.vendor);
  const ownRank = await firstRank(task, sale, server);
  const fields = { licSetup: 1, key: task.key, ...ownRank, hostId: server.hostId, run: newRunId() } as const;
  const signers = { server, administrator: await adminKeyOf(secret) };
  const ledgerVersionMax = ledgerVersions.max;
  const { vendor } = sale;
  const { rank } = ownRank;
  // No clerk can accept a move before rank 1 has registered.
  const progress: Progress = rank === 1 ? await tryHostedServer(task, secret) : { rank };

  async function advance(): Promise<SignedMove | string> {
    const body = await moveBody({ ...fields, ledgerVersionMax, backupOf: progress.backupOf }, signers);
    const answer = await callForMove(task, 'move', body).catch((error: unknown) => {
      if (!awaitsReport(errorCode(error), progress, runtime.monotonic())) throw error;
    });
    if (answer === undefined) return "Waiting for the vendor's service to recognize your administrator secret.";
    progress.confirmedAtMs = undefined;
    const step = planStep(answer, progress);
    switch (step.kind) {
      case 'wait':
        return answer.message;
      case 'takeBackup':
        try {
          const closed = new HostedServer(step.hosted, secret, task);
          await new HostedBackup(task, vendor, step.moveId).fetchFrom(closed, step.hosted.serverKey);
        } catch (error) {
          return waitIfTransient(error);
        }
        progress.backupOf = step.moveId;
        return "Notifying the vendor's service that the backup is complete.";
      case 'wake':
        await new HostedServer(step.hosted, secret, task).wake();
        return answer.message;
      case 'arrive':
        return { vendor, rank, moveId: step.moveId, issued: step.issued };
    }
  }

  return configureMoved(task, await waitFor(pollMs, () => reportingOutages(advance)));
}

function waitIfTransient(error: unknown): string {
  const verdict = isLicError(error) ? planAfterFailedBackup(error.code) : 'giveUp';
  if (verdict === 'awaitClosing') return 'Waiting for the hosted server to stop granting seats.';
  if (verdict === 'tryAgain') return `Still trying to take the backup: ${errorMessage(error)}`;
  const advice =
    'The hosted server may already be refusing checkouts. Fix the problem and rerun the command, or cancel the move by rerunning the command with --call-off.';
  throw new LicError(errorCode(error), `The backup failed: ${errorMessage(error)} ${advice}`, { cause: error });
}

/** `lic setup URL KEY --call-off`: ends a move whose license is not signed yet. It needs only the service. */
export async function callOffMove(task: VendorRoute & MoveOptions & { readonly key: string }): Promise<number> {
  const administrator = await adminKeyOf(await administratorsSecret(task));
  const body = await callOffBody({ key: task.key, atMs: Math.round(runtime.now()) }, administrator);
  print(plain((await callForMove(task, 'callOff', body)).message));
  return 0;
}
