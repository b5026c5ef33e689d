import { refusalError } from '@lic/core/internal/ledger';
import { LicError, type PeerId } from '@lic/interfaces';
import type { ControlRequest } from '@lic/protocol';
import { controlRequestSchema, policyTimeMs } from '@lic/protocol/internal';
import { SerialQueue } from '@lic/runtime/internal/async';
import * as z from 'zod';
import { holdAdvice, withUpgradeAdvice } from '../../cluster/members/upgrade-hold.ts';
import { withRecord } from '../audit/actions.ts';
import { type LocalAction, localActionSchema } from '../audit/local-actions.ts';
import { PolicyReviewer } from '../policy/policy-reviewer.ts';
import { answerLicenseChecks, verifiedBy } from './change-licenses.ts';
import { leaderVerbs } from './leader-verbs.ts';
import { type AdminOutcome, outcomeSchema, type VerbContext } from './verbs.ts';

/** How long the leader may take for a forwarded verb, ms. */
const forwardMs = 10_000;
/** How long recording an action may delay a verb that needs no quorum, ms. */
const recordMs = 1_000;

/** A forwarded request with its sender. Below ledger version 7, a standby of 1.1.0 sends only the request. */
const forwardedSchema = z.strictObject({ by: z.string(), request: z.unknown() });

/**
 * Carries out admin requests at the leader. A standby forwards them to the leader over its authenticated peer link.
 */
export class AdminService {
  readonly #context: VerbContext;

  constructor(
    context: Omit<
      VerbContext,
      'commit' | 'licenseChanges' | 'policyChanges' | 'administratorChanges' | 'policyReviewer'
    >,
  ) {
    const { administrators, calls, logger, propose, roster } = context;
    const commit: VerbContext['commit'] = async (command) => {
      const { reply } = await propose(command);
      if (reply.kind === 'rejected') throw refusalError(reply);
    };
    this.#context = {
      ...context,
      commit,
      licenseChanges: new SerialQueue(),
      policyChanges: new SerialQueue(),
      administratorChanges: new SerialQueue(),
      policyReviewer: new PolicyReviewer(context),
    };
    calls.handle('admin.run', async (params, from) => {
      const { by, request: asked } = forwardedSchema.safeParse(params).data ?? { by: from, request: params };
      // A newer server may know verbs that this one does not.
      const request = controlRequestSchema.safeParse(asked);
      if (!request.success)
        throw new LicError('ADMIN_FAILED', 'The leader runs a different version and does not know this command.', {
          details: { reason: 'UNKNOWN_COMMAND' },
        });
      const { verb } = request.data;
      logger.info('received an admin request from a peer', { from: roster.nameOf(from), verb });
      // The peer's log or clock may be behind. But only the peer can check its own admin.token.
      if (by !== from) administrators.checkRole(by, verb);
      return this.#runHere(request.data, by);
    });
    calls.handle('admin.record', async (params, from) => {
      await this.#recordHere(localActionSchema.parse(params), from);
      return null;
    });
    answerLicenseChecks(context);
  }

  /**
   * `by`: as `Administrators.check` gives it. Throws `LicError`s: `NOT_IN_CONTROL`, `NO_QUORUM`, `ADMIN_FAILED` and the
   * verb's own.
   */
  async run(request: ControlRequest, by: string): Promise<AdminOutcome> {
    const { self, status, calls } = this.#context;
    const complete = await this.#forLeader(request);
    const { state, leader } = status.view();
    if (state === 'in-control') return this.#runHere(complete, by);
    if (leader === null || leader === self) {
      throw new LicError(
        state === 'isolated' ? 'NO_QUORUM' : 'NOT_IN_CONTROL',
        'Administrative commands require a leader, but none is known. Try again, or see `lic status`.',
        { retryable: true },
      );
    }
    const timeoutMs = forwardMs + policyTimeMs(complete);
    return outcomeSchema.parse(await calls.call(leader, 'admin.run', { by, request: complete }, timeoutMs));
  }

  /**
   * Asks the leader to record an action that this server carries out itself. Idempotent. Rejects if the action was not
   * recorded, or with `UNAUTHORIZED`.
   */
  async record(action: LocalAction): Promise<void> {
    const { status, calls, self } = this.#context;
    const { state, leader } = status.view();
    if (state === 'in-control') await this.#recordHere(action, self);
    else if (leader === null || leader === self) throw new LicError('NO_QUORUM', 'There is no leader.');
    else await calls.call(leader, 'admin.record', action, recordMs);
  }

  /** The request as the leader needs it. */
  async #forLeader(request: ControlRequest): Promise<ControlRequest> {
    const { license, roster, self } = this.#context;
    // The license file to load is the one on the server that the administrator has asked.
    if (request.verb === 'reload' && request.license === undefined)
      return { ...request, license: (await verifiedBy(roster, self, license.read())).text };
    return request;
  }

  async #recordHere({ id, ...action }: LocalAction, server: PeerId): Promise<void> {
    await this.#context.commit({ kind: 'act', ...action, own: { server, id } });
  }

  async #runHere<Request extends ControlRequest>(request: Request, by: string): Promise<AdminOutcome> {
    const carryOut = leaderVerbs[request.verb] as (
      context: VerbContext,
      request: Request,
      by: string,
    ) => Promise<AdminOutcome>;
    try {
      return await withRecord(this.#context, { request, by }, () => carryOut(this.#context, request, by));
    } catch (error) {
      const { adminHooks, options, roster } = this.#context;
      throw withUpgradeAdvice(error, adminHooks.upgradeAdvice ?? holdAdvice(options, roster.servers.length));
    }
  }
}
