import { asOwner } from '@lic/common/src/system/as-owner.ts';
import { LicError } from '@lic/interfaces';
import { moveBody } from '@lic/vendor/internal';
import { configureServer } from '../configure-server.ts';
import { type Issued, identityFor, newRunId, type SetupTask, type TimedSale } from '../obtain-license.ts';
import type { GivenBackup } from '../replacement/given-backup.ts';
import { inspectServer } from '../replacement/server-files.ts';
import { answerAt } from '../replacement/survey.ts';
import { callForMove } from '../vendor-calls.ts';
import { HostedBackup } from './hosted-backup.ts';
import { finishesMove, planArrival } from './plan-arrival.ts';

/** A server that has taken over hosted seats, and is ready to start. */
export interface Arrived {
  /** The path of its configuration. */
  readonly path: string;
  readonly customer: string;
}

/** A move whose license is signed, and this machine's rank in it. */
export interface SignedMove {
  readonly vendor: string;
  readonly moveId: string;
  readonly rank: number;
  readonly issued: Issued;
}

/** Configures a server under the signed license, and gives it its data. Throws `RESTORE_NOT_POSSIBLE`. */
export async function configureMoved(task: SetupTask, move: SignedMove, given?: GivenBackup): Promise<Arrived> {
  const { vendor, moveId, rank, issued } = move;
  const backup = new HostedBackup(task, vendor, moveId);
  const configured = task.site.find((one) => one.vendor === vendor);
  const source = planArrival({
    rank,
    hasHostedBackup: backup.exists,
    hasLedger: configured !== undefined && (await inspectServer(configured)).hasLedger,
    hasGivenBackup: given !== undefined,
  });
  if (source === 'missing') throw backupMissing();
  given?.checkVendor(vendor);
  const path = await configureServer(task, issued);
  if (source === 'hostedBackup') await backup.restore(path);
  if (source === 'givenBackup') await given?.restore(path);
  await backup.discard();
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
    const haveOthersData = rank === 1 && (await hasAnyData(servers.slice(1)));
    if (!finishesMove({ rank, haveOthersData })) return undefined;
    const fields = { licSetup: 1, key: task.key, servers, rank, hostId: server.hostId, run: newRunId() } as const;
    const { issued, message } = await callForMove(task, 'move', await moveBody(fields, { server }));
    if (issued === undefined) throw new LicError('NOT_READY', message);
    return configureMoved(task, { vendor, moveId, rank, issued }, given);
  });
}

async function hasAnyData(servers: readonly string[]): Promise<boolean> {
  const answers = await Promise.all(servers.map((address) => answerAt(address)));
  return answers.some((answer) => typeof answer !== 'string' && answer.role !== 'empty');
}

function backupMissing(): LicError {
  return new LicError(
    'RESTORE_NOT_POSSIBLE',
    'The server was not started: the license has been issued, but the backup of the hosted seats is missing on this machine. Rerun the command with --backup FILE. If you have no copy of the backup, delete identity.key and rerun the command. The vendor can then allow the servers to start without the hosted data.',
  );
}
