import type { MemberContext } from '../../cluster/replica/context.ts';
import type { Propose } from '../../cluster/replica/propose.ts';
import type { BorrowService } from '../../sessions/borrows/borrow-service.ts';
import type { ActiveClock } from '../../sessions/holds/active-clock.ts';
import type { EndingAges } from '../../sessions/holds/ending-ages.ts';
import { LeadershipTerm, type LeadershipTermParts } from '../../sessions/leadership-term.ts';
import type { SessionHooks } from '../../sessions/session-hooks.ts';
import { SessionService } from '../../sessions/session-service.ts';
import type { Member } from './components.ts';

interface TermParts
  extends Pick<LeadershipTermParts, 'isNew' | 'recovery' | 'losses' | 'rivals' | 'hooks'>,
    Pick<Member, 'versions'> {
  readonly activeClock: ActiveClock;
  readonly endingAges: EndingAges;
  readonly sessionHooks: SessionHooks;
  readonly borrows: BorrowService;
}

/** Creates the component that serves sessions, with a new `SessionService` in each of this server's terms as leader. */
export function composeTerm(
  context: MemberContext,
  { activeClock, endingAges, borrows, rivals, versions, isNew, recovery, losses, hooks, sessionHooks }: TermParts,
): LeadershipTerm {
  const propose: Propose = (command) =>
    losses?.beforeProposing()?.then(() => context.propose(command)) ?? context.propose(command);
  const createSessions = (): SessionService =>
    new SessionService({
      activeClock,
      endingAges,
      borrows,
      hooks: sessionHooks,
      withOpeningTime: (denial) => term.withOpeningTime(denial),
      ...context,
      propose,
    });
  const term = new LeadershipTerm({
    createSessions,
    rivals,
    isNew,
    recovery,
    losses,
    hooks,
    versionKnownByAll: () => versions.supportedByAll(context.logRules.versionWaitMs.initial),
    wantedByPeers: () => versions.formingFacts.flatMap(({ wantedSettings }) => wantedSettings ?? []),
    ...context,
  });
  return term;
}
