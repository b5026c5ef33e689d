import { LicError } from '@lic/interfaces';
import { Administrators } from '../../admin/access/administrators.ts';
import { LocalActions } from '../../admin/audit/local-actions.ts';
import { BackupService } from '../../admin/backup/backup-service.ts';
import { QueryService } from '../../admin/queries/query-service.ts';
import { RecoveryService } from '../../admin/recovery/recovery-service.ts';
import { SignInService } from '../../admin/sign-in/sign-in-service.ts';
import { AdminService } from '../../admin/verbs/admin-service.ts';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { BorrowService } from '../../sessions/borrow-service.ts';
import type { AdminRoom, ComposedServer, Member, RoomParts } from './components.ts';

/** Creates the admin components of every server: authentication, queries, recovery and sign-in. */
export function composeAdmin({ backend, recovery, context, usage, server }: RoomParts): AdminRoom {
  const administrators = new Administrators(context);
  const localActions = new LocalActions({
    ...context,
    record: async (action) => {
      const { member } = server();
      if (member === undefined) throw new LicError('NOT_READY', 'This server has not joined its triad.');
      await member.admin.record(action);
    },
  });
  const queries = new QueryService({
    ...context,
    administrators,
    usage,
    activity: () => server().member?.term.sessions?.activity.report(),
  });
  const recoveries = new RecoveryService({
    ...context,
    verbs: backend.verbs({
      ...context,
      ...recovery,
      suspend: (why) => server().member?.suspensions.set('superseded', why),
      recover: async () => server().member?.term.recover(),
    }),
    keepProcess: async (peer, process) => {
      const { member } = server();
      if (member === undefined)
        throw new LicError('NOT_READY', 'This server has not joined its triad: ask another one.', { retryable: true });
      await member.duplicates.keep(peer, process);
    },
  });
  const signIns = new SignInService({ ...context, propose: () => server().member?.propose });
  return { administrators, localActions, queries, recoveries, signIns };
}

/** Creates the service for the admin requests that the leader carries out. */
export function composeMemberAdmin(
  { administrators, alerts, reports }: ComposedServer,
  parts: MemberContext &
    Pick<Member, 'failback' | 'states' | 'term' | 'signer' | 'directory'> & { readonly borrows: BorrowService },
): AdminService {
  const { states, term, isHalted } = parts;
  return new AdminService({
    ...parts,
    administrators,
    alerts,
    reports,
    backups: new BackupService({ ...parts, isHalted: () => states.isHalted }),
    recover: () => term.recover(),
    contextOf: (features) => term.sessions?.contextOf(features) ?? { isPastQueue: false, isHalted: isHalted() },
  });
}
