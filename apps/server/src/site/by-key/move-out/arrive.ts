import { LicError } from '@lic/interfaces';
import { moveBody } from '@lic/vendor/internal';
import { asOwner } from '../../../system/as-owner.ts';
import { configureServer } from '../configure-server.ts';
import { type Issued, identityFor, newRunId, type SetupTask, type TimedSale } from '../obtain-license.ts';
import type { GivenBackup } from '../take-over/given-backup.ts';
import { inspectServer } from '../take-over/server-files.ts';
import { answerAt } from '../take-over/survey.ts';
import { callForMove } from '../vendor-calls.ts';
import { HostedBackup } from './hosted-backup.ts';

/** A server that has taken over hosted seats, and is ready to start. */
export interface Arrived {
  /** The path of its configuration. */
  readonly path: string;
  readonly customer: string;
}

/** Configures a server under the signed license. `backup` is rank 1's, which is restored before the server can start. */
export async function configureMoved(task: SetupTask, issued: Issued, backup?: HostedBackup): Promise<Arrived> {
  if (backup?.exists === false) throw backupMissing();
  const path = await configureServer(task, issued);
  await backup?.restore(path);
  await backup?.discard();
  return { path, customer: issued.customer };
}

/**
 * Finishes a move that was interrupted after the license was signed. Undefined if the sale has never moved, or if this
 * machine replaces a server as on any triad.
 */
export async function arrive(task: SetupTask, sale: TimedSale, given?: GivenBackup): Promise<Arrived | undefined> {
  const { moveId, servers, vendor } = sale;
  if (moveId === undefined) return undefined;
  return asOwner(task.first, async () => {
    const server = await identityFor(task, vendor);
    const rank = (sale.identities ?? []).indexOf(server.publicKey) + 1;
    // Rank 1 may come back to servers that have the data, as after the loss of its disk.
    if (rank === 0 || (rank === 1 && (await hasAnyData(servers.slice(1))))) return undefined;
    const fields = { licSetup: 1, key: task.key, servers, rank, hostId: server.hostId, run: newRunId() } as const;
    const { issued, message } = await callForMove(task, 'move', await moveBody(fields, { server }));
    if (issued === undefined) throw new LicError('NOT_READY', message);
    if (rank > 1) return configureMoved(task, issued);

    const backup = new HostedBackup(task, vendor, moveId);
    if (backup.exists) return configureMoved(task, issued, backup);
    const configured = task.site.find((one) => one.vendor === vendor);
    const isRestored = configured !== undefined && (await inspectServer(configured)).hasLedger;
    if (!isRestored && given === undefined) throw backupMissing();
    given?.checkVendor(vendor);
    const arrived = await configureMoved(task, issued);
    if (!isRestored) await given?.restore(arrived.path);
    await backup.discard();
    return arrived;
  });
}

async function hasAnyData(servers: readonly string[]): Promise<boolean> {
  const answers = await Promise.all(servers.map((address) => answerAt(address)));
  return answers.some((answer) => typeof answer !== 'string' && answer.role !== 'empty');
}

/** An empty rank 1 would form a triad without the borrows, and without the wait for the hosted server's leases. */
function backupMissing(): LicError {
  return new LicError(
    'RESTORE_NOT_POSSIBLE',
    'The license is signed, but this machine lacks the backup of the hosted seats, so its server stays stopped. Repeat the command with --backup FILE. If no copy is left, delete identity.key and repeat it: the vendor can then let the servers begin without data.',
  );
}
