import { adminKeyOf } from '@lic/core';
import { errorCode, errorMessage, isLicError, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { callOffBody, moveBody } from '@lic/vendor/internal';
import { plain, print } from '../../../output/print.ts';
import { asOwner } from '../../../system/as-owner.ts';
import { usageError } from '../../../system/usage-error.ts';
import { firstRank, identityFor, newRunId, type SetupTask, type TimedSale } from '../obtain-license.ts';
import { callForMove, reportingOutages, type VendorRoute } from '../vendor-calls.ts';
import { waitFor } from '../wait-for.ts';
import { type Arrived, configureMoved } from './arrive.ts';
import { administratorsSecret, confirmMove, type MoveOptions } from './consent.ts';
import { HostedBackup, HostedServer } from './hosted-backup.ts';

const pollMs = 1_000;

type MoveTask = SetupTask & MoveOptions & { readonly backup?: string };

/** Leads a machine from a key for hosted seats to a server that is ready to start. Each step may be repeated. */
export async function moveOut(task: MoveTask, sale: TimedSale): Promise<Arrived> {
  if (task.backup !== undefined) throw usageError('A move of hosted seats takes its own backup. Leave out --backup.');
  const taken = task.site.find(({ vendor }) => vendor === sale.vendor);
  if (taken !== undefined)
    throw usageError(`Hosted seats move only to new servers, but ${taken.path} configures one for ${sale.vendor}.`);
  await confirmMove(task);
  const secret = await administratorsSecret(task);
  return asOwner(task.first, () => register(task, sale, secret));
}

async function register(task: MoveTask, sale: TimedSale, secret: string): Promise<Arrived> {
  const server = await identityFor(task, sale.vendor);
  const ownRank = await firstRank(task, sale, server);
  const fields = { licSetup: 1, key: task.key, ...ownRank, hostId: server.hostId, run: newRunId() } as const;
  const signers = { server, administrator: await adminKeyOf(secret) };
  let backupOf: string | undefined;

  async function advance() {
    const body = await moveBody({ ...fields, backupOf }, signers);
    const { issued, moveId, hosted, message } = await callForMove(task, 'move', body);
    if (moveId === undefined) return message;
    const backup = new HostedBackup(task, sale.vendor, moveId);
    if (issued !== undefined) return { issued, backup };
    if (ownRank.rank !== 1 || hosted === undefined) return message;
    const closed = new HostedServer(hosted, secret, task.isSiteProxy === true ? undefined : task.proxy);
    if (backupOf === moveId) {
      await closed.wake();
      return message;
    }
    try {
      await backup.fetchFrom(closed);
    } catch (error) {
      return waitIfPassing(error);
    }
    backupOf = moveId;
    return 'Reporting the backup to the vendor.';
  }

  const { issued, backup } = await waitFor(pollMs, () => reportingOutages(advance));
  return configureMoved(task, issued, ownRank.rank === 1 ? backup : undefined);
}

/** The hosted server refuses the move's access id until it has heard of it, and its process may be down for a while. */
function waitIfPassing(error: unknown): string {
  const code = errorCode(error);
  if (code === 'ACCESS_REFUSED') return 'Waiting for the hosted server to close.';
  const isLasting = ['UNAUTHORIZED', 'FORBIDDEN', 'BACKUP_INVALID', 'ENOSPC', 'EACCES', 'EROFS'].includes(code);
  if (isLicError(error) && !isLasting) return `Still trying to take the backup: ${errorMessage(error)}`;
  const advice = 'The hosted seats may be closed. Correct that and repeat the command, or add --call-off.';
  throw new LicError(code, `The backup has failed: ${errorMessage(error)} ${advice}`, { cause: error });
}

/** `lic setup URL KEY --call-off`: ends a move whose license is not signed yet. It works from any machine. */
export async function callOffMove(task: VendorRoute & MoveOptions & { readonly key: string }): Promise<number> {
  const administrator = await adminKeyOf(await administratorsSecret(task));
  const body = await callOffBody({ key: task.key, atMs: Math.round(runtime.now()) }, administrator);
  print(plain((await callForMove(task, 'callOff', body)).message));
  return 0;
}
