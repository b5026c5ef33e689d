import { joinLicenses, type LedgerResult } from '@lic/core';
import { awaitsRestoredStep } from '../../admin/backup/restore-shared-log.ts';
import { afterOpen } from '../../cluster/replica/after-open.ts';
import type { MemberContext } from '../../cluster/replica/context.ts';
import { hintOf, type LeaderView } from '../../cluster/replica/leader-view.ts';
import { createLedgerStateMachine, type LedgerStateMachine } from '../../cluster/replica/ledger-state-machine.ts';
import { createPropose } from '../../cluster/replica/propose.ts';
import { RuleChanges } from '../../cluster/replica/rule-changes.ts';
import { TimeKeeper } from '../../cluster/replica/time-keeper.ts';
import { ProposalGate } from '../../edge/proposal-gate.ts';
import { timeLeaderChanges } from '../../observe/metrics/leader-change-timer.ts';
import { meteredConsensus } from '../../observe/metrics/metered-consensus.ts';
import { CommitWatch } from '../../observe/watchers/commit-watch.ts';
import type { JoinedLog } from '../log-backend/log-backend.ts';
import { LostTriadDetector } from '../log-backend/lost-triad-detector.ts';
import { isRolledBack } from '../log-backend/rolled-back.ts';
import type { ComposedServer, LayerParts, Member, ServerParts } from './components.ts';

const lostText =
  'The other servers are running a new triad instance, and this server has no data from that instance yet.';

/** Makes the ledger the state machine of consensus, and passes each applied command's events on to the components. */
export function composeStateMachine({ behaviour, context, usage, server }: LayerParts): LedgerStateMachine {
  const { ledger, logger, license, roster, signerGuard, status } = context;
  const followLicense = (): void => {
    const active = ledger.license();
    const { licenseHash } = ledger.summary();
    if (active === null || licenseHash === null) return;
    signerGuard.follow();
    roster.licensed(license.endpoints(active));
    // The entries of these licenses may have been compacted before a restart.
    for (const hash of ledger.formerLicenseHashes?.() ?? []) license.logged(hash);
    void license.follow(joinLicenses(ledger.licenseTexts()), licenseHash);
  };
  let knownVersion = 0;
  const followLedgerVersion = (): void => {
    const { ledgerVersion } = ledger.summary();
    if (ledgerVersion === knownVersion) return;
    knownVersion = ledgerVersion;
    status.changed();
  };
  return createLedgerStateMachine(ledger, logger, {
    onApplied: (result, index, command) => {
      const { demand, queries, endingAges, member } = server();
      member?.timeKeeper.applied(result);
      const { events, lines } = result;
      usage?.add(lines);
      for (const event of events) {
        const { kind } = event;
        endingAges.applied(event, index);
        if (kind === 'denied') demand.denied(event);
        if (kind === 'licenseInstalled') followLicense();
        if (kind === 'timeReset') member?.failback.timeWasReset();
        if (kind === 'incident') member?.refusedLeaps.recorded(event);
        if (kind === 'drainChanged' || kind === 'yieldChanged' || kind === 'recovered') status.changed();
      }
      if (result.reply.kind === 'ok') followLedgerVersion();
      signerGuard.undecided.applied(result, command, signerGuard);
      member?.term.sessions?.applied(events);
      if (lines.length > 0) member?.signer.schedule();
      queries.applied(result);
      behaviour.counter?.applied(result, index);
      behaviour.onChange();
    },
    onRestored: () => {
      server().member?.timeKeeper.applied();
      server().endingAges.restored(ledger.endingGrants());
      signerGuard.undecided.clear();
      usage?.restored();
      behaviour.counter?.restored();
      followLicense();
      followLedgerVersion();
      void server().member?.checkForOlderCopy();
    },
    keepUsage: async () => {
      await usage?.keep();
      await behaviour.counter?.keep();
    },
  });
}

/** Creates the consensus engine, and the function through which all components propose commands. */
export function composeConsensus(server: ComposedServer, joined: JoinedLog) {
  const { options, runtime, logger, timing, ledger, roster, peers, clock, activeClock } = server;
  const { meter } = options;
  const consensus = joined.create<LedgerResult>({
    runtime,
    logger,
    network: meter
      ? timeLeaderChanges(server, meter, () => server.member?.failback.gained?.reason ?? 'election')
      : peers,
    self: joined.self,
    formation: joined.formed.formation,
    timing,
    rankOf: (member) => roster.rankOf(member),
  });
  const commits = new CommitWatch(consensus, server);
  const metered = meter ? meteredConsensus(commits, meter, server) : commits;
  const gate = new ProposalGate(() => consensus.status().term);
  if (joined.isRestored) clock.acceptStart();
  const runningMs = (): number => activeClock.unfrozenMs();
  const timeKeeper = new TimeKeeper({ consensus: metered, gate, runningMs, ...server.context });
  const ruleChanges = new RuleChanges();
  const stampAndPropose = createPropose(metered, ledger, (kind) => timeKeeper.stamp(kind), gate);
  const propose = ruleChanges.watch(afterOpen(stampAndPropose, server));
  return { consensus, commits, gate, timeKeeper, propose, ruleChanges };
}

/** Passes the events of consensus on to the components. */
export function followConsensus(
  { status, hub, roster, ledger, clock }: ComposedServer,
  member: Member,
  { backend }: ServerParts,
): void {
  const { consensus, failback, timeKeeper, term } = member;
  consensus.on({
    onControlGained: (number) => {
      if (backend.rules.isLogShared && awaitsRestoredStep(ledger)) clock.acceptStart();
      timeKeeper.lead();
      failback.leadershipGained();
      term.gained(number);
    },
    onControlLost: (number) => {
      timeKeeper.stop();
      term.lost(number);
    },
    onChange: () => {
      status.changed();
      void member.checkForOlderCopy();
      if (backend.rejoin?.isPending() === true && isVoting(status.view())) backend.rejoin.done();
    },
    onTransferring: (to) =>
      hub.broadcast({ t: 'moving', to: hintOf(roster.find(to)), reason: 'control is handed over' }),
  });
}

function isVoting({ state }: LeaderView): boolean {
  return state === 'standby' || state === 'in-control';
}

/** Creates the checks for a data directory that is an older copy, or that belongs to an abandoned triad instance. */
export function watchDataDirectory(context: MemberContext, { self }: JoinedLog, { backend, supervisor }: ServerParts) {
  const { runtime, timing, consensus, license, roster, peers } = context;
  const checkForOlderCopy = async (): Promise<void> => {
    if (!isRolledBack(consensus.status(), self)) return;
    backend.renew();
    const newer = await license.beyondLog();
    if (newer !== undefined) roster.seeded(license.endpoints(newer.license), Number.POSITIVE_INFINITY);
  };
  const lostTriad =
    backend.restartForgotten &&
    new LostTriadDetector({
      runtime,
      roundMs: timing.roundMs,
      facts: () => ({ self, status: consensus.status(), refusals: peers.refusals() }),
      isTied: () => backend.hasLog === true || backend.rejoin?.isPending() === true,
      onLost: () => supervisor.restart(backend.restartForgotten!(lostText)),
    });
  return { checkForOlderCopy, detectors: lostTriad ? [lostTriad] : [] };
}
