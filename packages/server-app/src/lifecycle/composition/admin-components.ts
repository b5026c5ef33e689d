import { LicError } from '@lic/interfaces';
import { Administrators } from '../../admin/access/administrators.ts';
import { LocalActions } from '../../admin/audit/local-actions.ts';
import { BackupService } from '../../admin/backup/backup-service.ts';
import { QueryService } from '../../admin/queries/query-service.ts';
import { RecoveryService } from '../../admin/recovery/recovery-service.ts';
import { SignInService } from '../../admin/sign-in/sign-in-service.ts';
import { AdminService } from '../../admin/verbs/admin-service.ts';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { YieldEnding } from '../../cluster/rivals/yield-ending.ts';
import type { BorrowService } from '../../sessions/borrows/borrow-service.ts';
import type { AdminComponents, ComposedServer, LayerParts, Member } from './components.ts';

/** Creates the admin components of every server: authentication, queries, recovery and sign-in. */
export function composeAdmin({ backend, recovery, context, usage, server }: LayerParts): AdminComponents {
  const localActions = new LocalActions({
    record: async (action) => {
      const { member } = server();
      if (member === undefined) throw new LicError('NOT_READY', 'This server has not joined a triad yet.');
      await member.admin.record(action);
    },
    ...context,
  });
  const administrators = new Administrators({ localActions, ...context });
  const queries = new QueryService({
    administrators,
    usage,
    logLoss: () => backend.loss?.(),
    activity: () => server().member?.term.sessions?.activity.report(),
    ...context,
  });
  const recoveries = new RecoveryService({
    verbs: backend.verbs({
      joined: recovery.joined,
      restart: recovery.restart,
      suspend: (why) => server().member?.suspensions.set('superseded', why),
      recover: async () => server().member?.term.recover(),
      ...context,
    }),
    usage,
    situation: () => server().reports.situation(),
    keepProcess: async (peer, process) => {
      const { member } = server();
      if (member === undefined)
        throw new LicError('NOT_READY', 'This server has not joined a triad yet. Try another server.', {
          retryable: true,
        });
      await member.duplicates.keep(peer, process);
    },
    ...context,
  });
  const signIns = new SignInService({ propose: () => server().member?.propose, ...context });
  return { administrators, localActions, queries, recoveries, signIns };
}

/** Creates the service for the admin requests that the leader carries out. */
export function composeMemberAdmin(
  { administrators, alerts, reports, behaviour }: ComposedServer,
  context: MemberContext,
  parts: Pick<Member, 'failback' | 'states' | 'term' | 'signer' | 'directory'> & {
    readonly borrows: BorrowService;
    readonly yieldEnding: YieldEnding;
  },
): AdminService {
  const { failback, signer, directory, borrows, states, term, yieldEnding } = parts;
  const { ledger, isHalted } = context;
  return new AdminService({
    failback,
    signer,
    directory,
    borrows,
    administrators,
    alerts,
    reports,
    userVerbs: behaviour.userVerbs,
    backups: new BackupService({ signer, states, ...context }),
    recover: () => term.recover(),
    confirmOtherGone: () => yieldEnding.confirm(),
    withOpeningTime: (denial) => term.withOpeningTime(denial),
    freeInMs: (grant) => term.sessions?.activity.freeInMs(grant) ?? ledger.endingHoldMs(grant),
    contextOf: (features) => term.sessions?.contextOf(features) ?? { isPastQueue: false, isHalted: isHalted() },
    ...context,
  });
}
