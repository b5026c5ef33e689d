import { sharedIncarnation } from '@lic/interfaces';
import type { RecoveryContext, RecoveryVerbs } from '../../admin/recovery/recovery-verbs.ts';
import { generateId } from '../../cluster/forming/directory-record.ts';
import { decodeSharedRecord, encodeSharedRecord } from '../../cluster/forming/shared-record.ts';
import type { LicenseService } from '../../cluster/license/license-service.ts';
import { nextSharedStep } from '../../cluster/members/next-shared-step.ts';
import { type RestartRequest, restartAsIs } from '../../cluster/replica/restart-request.ts';
import type { SharedServerOptions } from '../../options/server-options.ts';
import type { Recovery } from '../../sessions/leadership-term.ts';
import type { InitialLicense, JoinedLog, JoinParts, LogBackend } from './log-backend.ts';
import { sharedLogRules } from './shared-log-rules.ts';
import { SharedRecoveryVerbs } from './shared-recovery-verbs.ts';

/**
 * A log in a service that all servers share, and that replicates it. The first server writes the triad's record there,
 * so nothing has to be formed. This server stores nothing.
 */
export class SharedLogBackend implements LogBackend {
  readonly rules = sharedLogRules;
  readonly nextMemberStep = nextSharedStep;
  readonly instance = null;
  readonly recovery: Recovery;
  readonly #options: SharedServerOptions;
  readonly #isNew: boolean;

  /** `request`: what the server was restarted for, if it was. A given `recovery` replaces the request's. */
  constructor(options: SharedServerOptions, request?: RestartRequest, recovery?: Recovery) {
    this.#options = options;
    // A restarted server may have granted seats that the service has lost, so it is no longer new.
    this.#isNew = options.isNew && request === undefined;
    let isDue = request?.isRecovering === true;
    this.recovery = recovery ?? {
      isDue: () => isDue,
      done: async () => {
        isDue = false;
      },
    };
  }

  async open(license: LicenseService): Promise<InitialLicense> {
    const initial = await license.read();
    license.checkNamed(initial.license);
    return { license: initial, throughIndex: Number.POSITIVE_INFINITY };
  }

  async join({ self, peers, endpoints, licenseHash, signal, onWaiting }: JoinParts): Promise<JoinedLog> {
    const { runtime, logger, consensus } = this.#options;
    const members = endpoints.map(({ id }) => ({ id, incarnation: sharedIncarnation }));
    const own = { formation: { instance: generateId(runtime), members }, licenseHash, isNew: this.#isNew };
    let lastReason = '';
    const report: JoinParts['onWaiting'] = (reason, cause) => {
      if (reason === lastReason) return;
      lastReason = reason;
      logger.warn('waiting for the shared log', { reason });
      onWaiting(reason, cause);
    };
    const record = await consensus.join({
      runtime,
      logger,
      proposal: encodeSharedRecord(own),
      signal,
      onWaiting: report,
    });
    const formed = decodeSharedRecord(record);
    peers.setInstance(formed.formation.instance);
    return {
      formed,
      isContinued: !this.recovery.isDue(),
      self: { id: self, incarnation: sharedIncarnation },
      create: (context) => consensus.create(context),
    };
  }

  /** There is no data directory. */
  renew(): void {}

  verbs(context: RecoveryContext): RecoveryVerbs {
    return new SharedRecoveryVerbs(context);
  }

  /** Everything is read from the service again. */
  restartResynced(why: string): RestartRequest {
    return restartAsIs(why);
  }

  async close(): Promise<void> {}
}
