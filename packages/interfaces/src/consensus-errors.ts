import { LicError } from './errors.ts';
import type { PeerId } from './peer-network.ts';

/** The errors of {@link Consensus}, the same for every engine. `why` is a clause that completes the message. */
export const consensusErrors = {
  /** `REJECTED`: certainly not applied, and a retry here can't help. */
  rejected: (why: string): LicError => new LicError('REJECTED', `The command was rejected: ${why}.`),

  /** `UNKNOWN`: it may still be applied. */
  unknown(why: string, cause?: unknown): LicError {
    const message = `The outcome of the command is unknown: ${why}. Retry it with the same request id.`;
    return new LicError('UNKNOWN', message, { retryable: true, cause });
  },

  /** `NOT_IN_CONTROL`: certainly not applied. `leader` is null during an election. */
  notInControl(leader: PeerId | null): LicError {
    const where = leader === null ? 'an election is in progress' : `the current leader is ${leader}`;
    return new LicError('NOT_IN_CONTROL', `This server is not the leader; ${where}.`, {
      retryable: true,
      details: { leader },
    });
  },

  /** `NO_QUORUM`: certainly not applied. */
  noQuorum: (why = 'No majority of the servers can be reached'): LicError =>
    new LicError('NO_QUORUM', `${why}, so no changes can be committed.`, { retryable: true }),

  /** `BUSY`: certainly not applied. */
  busy: (limit: string): LicError =>
    new LicError('BUSY', `Too many commands are pending (the limit is ${limit}). Try again later.`, {
      retryable: true,
    }),

  /** `TRANSFER_FAILED`: this server is still the leader, or the leader is unknown. */
  transferFailed: (to: PeerId, why: string): LicError =>
    new LicError('TRANSFER_FAILED', `Leadership was not transferred to ${to}: ${why}.`, {
      retryable: true,
      details: { to },
    }),

  membersRefused: (why: string): LicError =>
    new LicError('MEMBERS_REFUSED', `The membership was not changed: ${why}.`, { retryable: true }),
} as const;
