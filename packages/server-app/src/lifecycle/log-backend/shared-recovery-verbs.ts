import { LicError } from '@lic/interfaces';
import type { AskedRejoin, AskedServer, RecoveryContext, RecoveryVerbs } from '../../admin/recovery/recovery-verbs.ts';
import { rejoinRefusal } from '../../admin/recovery/rejoin-target.ts';
import { conditionOf } from '../../admin/recovery/server-condition.ts';
import type { OutcomeOf } from '../../admin/verbs/verbs.ts';
import { restartAsIs } from '../../cluster/replica/restart-request.ts';
import { mayHaveSeenRestore } from '../../cluster/replica/seen-restore.ts';

/** The verbs of a server with a shared log. It has no data directory that could be damaged or formed. */
export class SharedRecoveryVerbs implements RecoveryVerbs {
  readonly #parts: RecoveryContext;

  constructor(parts: RecoveryContext) {
    this.#parts = parts;
  }

  async repair({ name: server }: AskedServer): Promise<OutcomeOf<'repair'>> {
    const { view, failure, isDuplicated } = conditionOf(this.#parts.status);
    if (isDuplicated) {
      const why = `${server} can't be repaired: two processes are using its identity. Stop one, or see \`lic recover --keep\`.`;
      throw new LicError('REPAIR_NOT_POSSIBLE', why, { details: { server } });
    }
    const why = failure?.message ?? view.trouble;
    if (why === null) {
      const what = `There is nothing to repair: ${server} is ${view.state}, and reports no problem.`;
      throw new LicError('REPAIR_NOT_NEEDED', what, { details: { server, state: view.state } });
    }
    this.#parts.restart(restartAsIs(`${server} is reloading its state from the shared log. ${why}`));
    return {
      message: `${server} is reloading its state from the shared log, without a process restart. Reason for the repair: ${why}`,
      result: { server, repair: 'reopen', why },
    };
  }

  async rejoin({ name }: AskedRejoin): Promise<OutcomeOf<'rejoin'>> {
    const why = 'its log is in a shared service. Servers that are configured with the same log are one instance.';
    throw rejoinRefusal(name, 'SHARED_LOG', why);
  }

  async recover({ name: server }: AskedServer): Promise<OutcomeOf<'recover'>> {
    const { recover, restart } = this.#parts;
    const { view, status, isDuplicated } = conditionOf(this.#parts.status);
    const { state } = view;
    // A server is also fenced when the license does not name it, or when another process has its identity.
    const trouble = mayHaveSeenRestore(view) && !isDuplicated ? (status?.trouble ?? null) : null;
    if (state === 'in-control') await recover();
    else if (trouble !== null)
      restart({ ...restartAsIs(`An operator has recovered ${server}. ${trouble}`), isRecovering: true });
    else {
      const why = `${server} is ${state}. To recover a shared log, specify the leader, or a server that has noticed the restore (\`lic status\`).`;
      throw new LicError('RECOVER_NOT_POSSIBLE', why, { details: { server, state } });
    }
    return {
      message:
        'The servers have recorded that log entries may have been lost. Any session that is missing from the log has been terminated. `lic status` shows when checkouts resume for each feature.',
      result: { server, damage: null },
    };
  }

  async form({ name: server }: AskedServer): Promise<OutcomeOf<'form'>> {
    const why = `${server} stores its log in a shared service, so you do not need to form the triad. The first server that reaches the service forms the triad automatically. See \`lic status\`.`;
    throw new LicError('FORM_NOT_NEEDED', why, { details: { server } });
  }
}
