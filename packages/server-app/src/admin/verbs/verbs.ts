import type { Denial, GrantView } from '@lic/core';
import type { AdminRequest, ControlRequest } from '@lic/protocol';
import { type RecoveryRequest, recoveryRequestSchema } from '@lic/protocol/internal';
import type { VerbResult } from '@lic/protocol/internal/api';
import type { SerialQueue } from '@lic/runtime/internal/async';
import * as z from 'zod';
import type { FailbackController } from '../../cluster/leadership/failback-controller.ts';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { Unstamped } from '../../cluster/replica/propose.ts';
import type { AlertService } from '../../observe/alerts/alert-service.ts';
import type { NoticeSource } from '../../observe/status/acknowledgements.ts';
import type { BorrowService } from '../../sessions/borrows/borrow-service.ts';
import type { RequestContext } from '../../sessions/requests/session-commands.ts';
import type { UsageSigner } from '../../usage/usage-signer.ts';
import type { Administrators } from '../access/administrators.ts';
import type { BackupService } from '../backup/backup-service.ts';
import type { DirectorySync } from '../directory/directory-sync.ts';
import type { PolicyReviewer } from '../policy/policy-reviewer.ts';

/** The outcome of a verb, as servers forward it. */
export const outcomeSchema = z.object({ message: z.string(), result: z.record(z.string(), z.unknown()) });

/** The outcome of a verb: a sentence for people and facts for scripts. */
export type AdminOutcome = z.infer<typeof outcomeSchema>;

/** The outcome of one verb, with the facts that the protocol declares for it. */
export interface OutcomeOf<Name extends AdminRequest['verb']> {
  readonly message: string;
  readonly result: VerbResult<Name>;
}

/** The context of the verbs of the leader. */
export interface VerbContext
  extends Pick<
    MemberContext,
    | 'options'
    | 'adminHooks'
    | 'runtime'
    | 'logger'
    | 'self'
    | 'logRules'
    | 'ledger'
    | 'license'
    | 'signerGuard'
    | 'roster'
    | 'peers'
    | 'calls'
    | 'clock'
    | 'timeKeeper'
    | 'status'
    | 'consensus'
    | 'propose'
  > {
  readonly administrators: Pick<Administrators, 'checkRole'>;
  readonly alerts: Pick<AlertService, 'test'>;
  readonly reports: NoticeSource;
  readonly userVerbs: UserVerbs;
  readonly backups: BackupService;
  readonly borrows: BorrowService;
  readonly directory: DirectorySync;
  readonly signer: Pick<UsageSigner, 'signAll'>;
  /** Records in the log that entries may be lost. */
  readonly recover: () => Promise<void>;
  /** Ends the yielding to another instance, with a recovery. See `YieldEnding.confirm`. */
  readonly confirmOtherGone: () => Promise<void>;
  readonly failback: FailbackController;
  /** The context of a checkout of these features at this moment. */
  readonly contextOf: (features: readonly string[]) => RequestContext;
  /** Gives `NOT_OPEN_YET` the time at which this leader enables checkouts. */
  readonly withOpeningTime: (denial: Denial) => Denial;
  /** The time until the seats of an *ending* grant are free at the latest, ms. */
  readonly freeInMs: (grant: GrantView) => number;
  /** Proposes a command. Throws a `LicError` where the ledger rejects it, and what `Propose` throws. */
  readonly commit: (command: Unstamped) => Promise<void>;
  /** Runs the changes of licenses one after the other, so that each starts from the result of the one before. */
  readonly licenseChanges: SerialQueue;
  /** Does the same for policies. */
  readonly policyChanges: SerialQueue;
  /** Does the same for new administrators. */
  readonly administratorChanges: SerialQueue;
  readonly policyReviewer: PolicyReviewer;
}

/**
 * Carries out one admin request. Throws `LicError`s: `ADMIN_FAILED` and the verb's own. `by`: as
 * `Administrators.check` gives it.
 */
export type Verb<Name extends ControlRequest['verb']> = (
  context: VerbContext,
  request: Extract<ControlRequest, { verb: Name }>,
  by: string,
) => Promise<OutcomeOf<Name>>;

/** The verbs that manage personal keys. */
export type UserVerbs = { readonly [Name in 'userKeys' | 'userAdd' | 'userRemove' | 'userRequire']: Verb<Name> } & {
  /** The credential that a client of this account would present. Absent if the server ignores keys. */
  readonly credentialOf?: (context: VerbContext, account: string) => string;
};

/** Whether a verb is carried out by `RecoveryService`. */
export function isRecoveryRequest(request: AdminRequest): request is RecoveryRequest {
  return recoveryRequestSchema.options.some(({ shape }) => shape.verb.value === request.verb);
}
