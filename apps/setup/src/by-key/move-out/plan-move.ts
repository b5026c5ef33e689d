// Decides the steps of a move up to its signature. All functions are pure, and move-out.ts and trial.ts carry them out.
import type { MoveAnswer } from '@lic/vendor/internal';

/** How long news may take between the vendor's service and a hosting process, which pulls at most once in 10 s. */
export const newsMsMax = 30_000;

type Answer = MoveAnswer<'move'>;

/** What the hosted server has said when it was asked for the secret's role. */
export type TrialOutcome = { readonly role: string | null } | { readonly code: string; readonly message: string };

type TrialVerdict =
  | { readonly kind: 'register' | 'unknownSecret' | 'lesserRole' }
  | { readonly kind: 'tryAgain' | 'unreachable'; readonly reason: string };

/** Refusals of a hosted server that is starting, or has yet to hear of a new key or a call-off. */
const transientRefusals = ['ACCESS_REFUSED', 'HANDSHAKE_FAILED', 'NOT_READY', 'NOT_IN_CONTROL', 'BUSY', 'UNKNOWN'];

/** Decides whether rank 1 could take the backup, and so may ask the vendor. */
export function planAfterTrial(outcome: TrialOutcome, waitedMs: number): TrialVerdict {
  if ('role' in outcome) return { kind: outcome.role === 'admin' ? 'register' : 'lesserRole' };
  if (outcome.code === 'UNAUTHORIZED') return { kind: 'unknownSecret' };
  const mayPass = transientRefusals.includes(outcome.code) && waitedMs < newsMsMax;
  return { kind: mayPass ? 'tryAgain' : 'unreachable', reason: outcome.message };
}

/** What one run of the command knows. */
export interface Progress {
  readonly rank: number;
  /** When the hosted server has confirmed the secret's role, in monotonic ms, until the service has accepted it too. */
  confirmedAtMs?: number | undefined;
  /** The move whose backup this run has verified. */
  backupOf?: string | undefined;
}

/** Whether a refusal of the service may only mean that it has not heard of a new administrator yet. */
export function awaitsReport(code: string, { confirmedAtMs }: Progress, nowMs: number): boolean {
  return code === 'FORBIDDEN' && confirmedAtMs !== undefined && nowMs < confirmedAtMs + newsMsMax;
}

type MoveStep =
  | { readonly kind: 'wait' }
  | { readonly kind: 'takeBackup' | 'wake'; readonly moveId: string; readonly hosted: NonNullable<Answer['hosted']> }
  | { readonly kind: 'arrive'; readonly moveId: string; readonly issued: NonNullable<Answer['issued']> };

/** Decides what a machine does after an answer of the vendor's service. */
export function planStep({ moveId, hosted, issued }: Answer, { rank, backupOf }: Progress): MoveStep {
  if (moveId === undefined) return { kind: 'wait' };
  if (issued !== undefined) return { kind: 'arrive', moveId, issued };
  if (rank !== 1 || hosted === undefined) return { kind: 'wait' };
  // The backup of a move that was called off lacks what the hosted server has granted since.
  return { kind: backupOf === moveId ? 'wake' : 'takeBackup', moveId, hosted };
}

const lastingFailures = ['UNAUTHORIZED', 'FORBIDDEN', 'BACKUP_INVALID', 'ENOSPC', 'EACCES', 'EROFS'];

/** The hosted server refuses the move's access id until it has heard of it, and its process may be down for a while. */
export function planAfterFailedBackup(code: string): 'awaitClosing' | 'tryAgain' | 'giveUp' {
  if (code === 'ACCESS_REFUSED') return 'awaitClosing';
  return lastingFailures.includes(code) ? 'giveUp' : 'tryAgain';
}
