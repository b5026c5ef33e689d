import { LicError, type PeerId } from '@lic/interfaces';
import type { ServerState } from '@lic/protocol';
import type { ServerCondition } from './server-condition.ts';

/** The state of another server of the license. */
export interface OtherServer {
  readonly name: string;
  readonly state: ServerState | 'unreachable';
  /** The asked server has committed entries that this one lacks and can't get, so the two make no quorum. */
  readonly isSuperseded?: boolean;
}

/** Another server, which an administrator recovers. */
export interface RecoveredPeer {
  readonly id: PeerId;
  readonly name: string;
  /** See {@link refusesLeader}. */
  readonly refusesLeader: boolean;
}

/** States of a server that has a vote and an intact log. */
const holdsVote: ReadonlySet<OtherServer['state']> = new Set(['in-control', 'standby', 'candidate', 'isolated']);

/**
 * How this server can be repaired: `refill` drops its data directory, `reopen` keeps it. Throws `REPAIR_NOT_NEEDED`,
 * and `REPAIR_NOT_POSSIBLE` if neither would help.
 */
export function repairOf(
  own: ServerCondition,
  server: string,
): { readonly kind: 'refill' | 'reopen'; readonly why: string } {
  const { directory, failure, damage, status, view, isDuplicated, isRecovering } = own;
  if (isDuplicated)
    throw notPossible(server, 'two processes are using its identity. Stop one, or see `lic recover --keep`.');
  if (isRecovering) throw notPossible(server, 'it is being recovered, and has the only copy of the data.');
  if (failure?.code === 'FOLDER_FORMAT_UNKNOWN') throw notPossible(server, failure.message);
  if (failure !== null)
    return { kind: failure.code === 'FOLDER_RECORD_INVALID' ? 'refill' : 'reopen', why: failure.message };
  if (directory === 'data') return { kind: 'refill', why: 'its log no longer records which triad it belongs to.' };
  if (damage !== undefined)
    return { kind: 'refill', why: `${damage.file} is damaged at byte ${damage.offset}: ${damage.what}` };
  const trouble = status?.trouble ?? null;
  if (status !== null && trouble !== null) {
    const isOut = status.state === 'learner' || status.state === 'fenced';
    return { kind: isOut ? 'refill' : 'reopen', why: trouble };
  }
  const what = view.trouble === null ? '' : ` It reports: ${view.trouble}`;
  throw new LicError(
    'REPAIR_NOT_NEEDED',
    `There is nothing to repair: ${server} is ${view.state}, and its disk is not damaged, rolled back or failed.${what}`,
    { details: { server, state: view.state } },
  );
}

/**
 * Throws `REPAIR_NOT_POSSIBLE` unless the others can resync this server and readmit it: otherwise its own copy of the
 * log may be needed.
 */
export function checkResync(server: string, others: readonly OtherServer[]): void {
  if (others.length === 0) {
    throw notPossible(server, 'it is the only server of its license, so it has the only copy of the data.', { others });
  }
  const isFit = ({ state }: OtherServer): boolean => state === 'in-control' || state === 'standby';
  if (others.every(isFit) && others.some(({ state }) => state === 'in-control')) return;
  const states = others.map(({ name, state }) => `${name} is ${state}`).join(', ');
  throw notPossible(
    server,
    `${states}. Both other servers must be up and in sync, and one must be the leader. Until then, the copy on this server may be the last good one.`,
    { others: others.map(({ name, state }) => ({ name, state })) },
  );
}

/** Whether this server drops the entries of a leader. That leader and its voters may know nothing of a difference. */
export function refusesLeader({ status }: Pick<ServerCondition, 'status'>): boolean {
  return status?.localLog?.refusedLeader !== undefined;
}

/**
 * Whether this server's log is of no use after the recovery of `peer`: it is an older copy, or has another history. An
 * empty directory joins the new instance automatically, and a damaged one is left for an administrator to examine.
 */
export function isSupersededBy({ status, damage }: ServerCondition, peer: RecoveredPeer): boolean {
  if (status === null || status.lastIndex === 0 || damage !== undefined) return false;
  return (
    peer.refusesLeader || status.state === 'learner' || status.histories?.some(({ id }) => id === peer.id) === true
  );
}

/**
 * Throws `RECOVER_NOT_NEEDED` if there is a quorum or can be one, and `RECOVER_NOT_POSSIBLE` if this server has no
 * data.
 */
export function checkRecovery(own: ServerCondition, server: string, others: readonly OtherServer[]): void {
  const { directory, failure, view, isRecovering, isDuplicated } = own;
  const details = { server, state: view.state };
  if (isDuplicated) {
    const why = `Another process is using the identity of ${server}. Stop one of the two processes, or choose the one to keep with \`lic recover --keep\`.`;
    throw new LicError('RECOVER_NOT_POSSIBLE', why, { details });
  }
  if (directory === 'empty' || directory === undefined) {
    const what =
      directory === undefined
        ? (failure?.message ?? '')
        : 'The data directory is empty. To form a new triad, run `lic form`.';
    throw new LicError('RECOVER_NOT_POSSIBLE', `${server} has no data to recover from. ${what}`, { details });
  }
  if (isRecovering) throw new LicError('RECOVER_NOT_NEEDED', `${server} is already being recovered.`, { details });
  const intact = others.filter(({ state, isSuperseded }) => holdsVote.has(state) && isSuperseded !== true);
  const isIn = view.state === 'in-control' || view.state === 'standby';
  if (!isIn && (intact.length === 0 || refusesLeader(own))) return;
  const who = intact.map(({ name, state }) => `${name} is ${state}`).join(', ');
  throw new LicError(
    'RECOVER_NOT_NEEDED',
    isIn
      ? `There is nothing to recover: ${server} is ${view.state}, and the triad has a quorum.`
      : `${who}, with an intact copy of the log. There will be a quorum once ${server} is healthy.`,
    { details: { ...details, others: others.map(({ name, state }) => ({ name, state })) } },
  );
}

/** Throws `code` while other servers are stalled: they may continue at any moment, and grant the same seats. */
export function checkNoneStalled(
  code: 'RECOVER_NOT_POSSIBLE' | 'FORM_NOT_POSSIBLE',
  server: string,
  stalled: readonly string[],
): void {
  if (stalled.length === 0) return;
  throw new LicError(
    code,
    `These servers accept connections from ${server} but don't respond, so they may still grant seats: ${stalled.join(', ')}. Stop them, and any proxy in front of them, or wait until they respond.`,
    { details: { server, stalled } },
  );
}

function notPossible(server: string, why: string, details: object = {}): LicError {
  return new LicError('REPAIR_NOT_POSSIBLE', `${server} can't be repaired: ${why}`, {
    details: { server, ...details },
  });
}
