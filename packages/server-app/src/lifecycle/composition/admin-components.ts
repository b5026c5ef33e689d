import { LicError } from '@lic/interfaces';
import { Administrators } from '../../admin/access/administrators.ts';
import { LocalActions } from '../../admin/audit/local-actions.ts';
import { BackupService } from '../../admin/backup/backup-service.ts';
import { QueryService } from '../../admin/queries/query-service.ts';
import { RecoveryService } from '../../admin/recovery/recovery-service.ts';
import { SignInService } from '../../admin/sign-in/sign-in-service.ts';
import { AdminService } from '../../admin/verbs/admin-service.ts';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { BorrowService } from '../../sessions/borrows/borrow-service.ts';
import type { AdminComponents, ComposedServer, LayerParts, Member } from './components.ts';

/** Creates the admin components of every server: authentication, queries, recovery and sign-in. */
export function composeAdmin({ backend, recovery, context, usage, server }: LayerParts): AdminComponents {
  const { options, runtime, logger, self, ledger, license, roster, peers, calls, clock, status } = context;
  const { adminHooks, limitKeyOf } = context;
  const administrators = new Administrators({
    adminHooks,
    limitKeyOf,
    options,
    runtime,
    logger,
    self,
    ledger,
    roster,
    peers,
    calls,
    clock,
    status,
  });
  const localActions = new LocalActions({
    options,
    runtime,
    logger,
    ledger,
    record: async (action) => {
      const { member } = server();
      if (member === undefined) throw new LicError('NOT_READY', 'This server has not joined its triad.');
      await member.admin.record(action);
    },
  });
  const queries = new QueryService({
    adminHooks,
    limitKeyOf,
    options,
    runtime,
    logger,
    self,
    ledger,
    license,
    roster,
    peers,
    calls,
    clock,
    status,
    administrators,
    usage,
    activity: () => server().member?.term.sessions?.activity.report(),
  });
  const recoveries = new RecoveryService({
    logger,
    self,
    roster,
    calls,
    verbs: backend.verbs({
      runtime,
      self,
      license,
      status,
      joined: recovery.joined,
      restart: recovery.restart,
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
  const signIns = new SignInService({
    limitKeyOf,
    options,
    runtime,
    logger,
    self,
    ledger,
    peers,
    calls,
    clock,
    status,
    propose: () => server().member?.propose,
  });
  return { administrators, localActions, queries, recoveries, signIns };
}

/** Creates the service for the admin requests that the leader carries out. */
export function composeMemberAdmin(
  { administrators, alerts, reports, behaviour }: ComposedServer,
  context: MemberContext,
  parts: Pick<Member, 'failback' | 'states' | 'term' | 'signer' | 'directory'> & { readonly borrows: BorrowService },
): AdminService {
  const { failback, signer, directory, borrows, states, term } = parts;
  const { options, runtime, logger, self, logRules, ledger, license, signerGuard } = context;
  const { roster, peers, calls, clock, status, consensus, propose, isHalted } = context;
  return new AdminService({
    options,
    runtime,
    logger,
    self,
    logRules,
    ledger,
    license,
    signerGuard,
    roster,
    peers,
    calls,
    clock,
    status,
    consensus,
    propose,
    failback,
    signer,
    directory,
    borrows,
    administrators,
    alerts,
    reports,
    adminHooks: context.adminHooks,
    userVerbs: behaviour.userVerbs,
    backups: new BackupService({ runtime, self, ledger, roster, signer, isHalted: () => states.isHalted }),
    recover: () => term.recover(),
    withOpeningTime: (denial) => term.withOpeningTime(denial),
    freeInMs: (grant) => term.sessions?.activity.freeInMs(grant) ?? ledger.endingHoldMs(grant),
    contextOf: (features) => term.sessions?.contextOf(features) ?? { isPastQueue: false, isHalted: isHalted() },
  });
}
