import { createLedger, timeStepsVersion } from '@lic/core/internal/ledger';
import { notice } from '@lic/protocol';
import { generateId } from '../../cluster/forming/directory-record.ts';
import { FailbackController } from '../../cluster/leadership/failback-controller.ts';
import { Suspensions } from '../../cluster/leadership/suspensions.ts';
import { LicenseService } from '../../cluster/license/license-service.ts';
import { SignerGuard } from '../../cluster/license/signer-guard.ts';
import { DuplicateIdentityDetector } from '../../cluster/members/duplicate-identity-detector.ts';
import { LedgerVersionUpgrader } from '../../cluster/members/ledger-version-upgrader.ts';
import { MembershipReconciler } from '../../cluster/members/membership-reconciler.ts';
import { StateHashMonitor } from '../../cluster/members/state-hash-monitor.ts';
import { createPeerCalls } from '../../cluster/peers/peer-calls.ts';
import { RecordComparisons, type RecordComparisonsParts } from '../../cluster/peers/record-comparisons.ts';
import { RivalSightings } from '../../cluster/peers/rival-sightings.ts';
import { createTriadPeers } from '../../cluster/peers/triad-peers.ts';
import type { MemberContext, ServerContext } from '../../cluster/replica/context.ts';
import { Departures } from '../../cluster/replica/departures.ts';
import { prepareInSlices } from '../../cluster/replica/preparation-slices.ts';
import { restartAsIs } from '../../cluster/replica/restart-request.ts';
import { identityInUseText, ServerStatus } from '../../cluster/replica/server-status.ts';
import { RivalMeetings } from '../../cluster/rivals/rival-meetings.ts';
import { RivalWatch } from '../../cluster/rivals/rival-watch.ts';
import { PeerRoster } from '../../cluster/roster/peer-roster.ts';
import { ServerAddresses } from '../../cluster/roster/server-addresses.ts';
import type { MemberClusterComponents, ServerParts } from './components.ts';

const resyncedText =
  "This server's state diverged from that of the other servers. The server has discarded its state and is resyncing.";
const keptText = 'Two processes had the same identity, and an operator chose to keep this one.';

/** What the cluster needs from components that are composed after it. */
interface ClusterCallbacks
  extends Pick<ServerContext, 'facts' | 'isOverloaded'>,
    Pick<RecordComparisonsParts, 'usage'> {
  readonly rivalWatch: () => RivalWatch | undefined;
}

/** Creates the ledger, the links to the peers, the clock and the status: the context of all other components. */
export function composeCluster(
  { options, behaviour, transports, backend }: ServerParts,
  { facts, isOverloaded, rivalWatch, usage }: ClusterCallbacks,
): ServerContext {
  const { runtime, logger, identity, scheme, timing } = options;
  const { rules: logRules } = backend;
  const bootId = generateId(runtime);
  const license = new LicenseService(options);
  const ledger = createLedger({
    verifyLicense: (text) => license.verifyOne(text),
    readLicense: (text) => license.readLicense(text),
    runInSlices: (work) => prepareInSlices(runtime, work),
    ...(options.ledgerVersions && { versions: options.ledgerVersions }),
  });
  const serverAddresses = new ServerAddresses(identity.publicKey, transports, options);
  const roster = new PeerRoster((links) => peers.setEndpoints(links), serverAddresses);
  const peers = createTriadPeers({
    runtime,
    logger,
    transports,
    identity,
    scheme,
    bootId,
    roundMs: timing.roundMs,
    watchMs: timing.electionTimeoutMinMs,
    rivals: (): RivalMeetings => meetings,
    // Both are set once the log is open.
    instance: null,
    endpoints: [],
  });
  const { self } = peers;
  const calls = createPeerCalls(peers, { runtime });
  serverAddresses.follow({ runtime, peers, calls, onChange: () => roster.readdressed() });
  const clock = behaviour.createClock({
    runtime,
    logger,
    network: peers,
    members: () => roster.voters,
    applied() {
      const { licenseTimeMs, timeSteps, ledgerVersion } = ledger.summary();
      return { licenseTimeMs, resets: timeSteps.resets, canUndo: ledgerVersion >= timeStepsVersion };
    },
    isStandby: (): boolean => status.view().state === 'standby',
    isAloneEnough: logRules.isOwnClockEnough,
  });
  const status: ServerStatus = new ServerStatus({ logRules, ledger, roster, peers, clock });
  clock.onChange(() => status.changed());
  status.onChange(behaviour.onChange);
  const sightings = new RivalSightings(runtime);
  peers.onChange(() => {
    for (const peer of peers.peers()) if (peers.isHeard(peer)) sightings.noteLink(peer);
  });
  const signerGuard = new SignerGuard({ runtime, logger, self, ledger, license });
  const context: ServerContext = {
    options,
    adminHooks: behaviour.adminHooks,
    limitKeyOf: behaviour.limitKeyOf,
    runtime,
    logger,
    timing,
    self,
    bootId,
    logRules,
    ledger,
    license,
    signerGuard,
    serverAddresses,
    roster,
    peers,
    calls,
    sightings,
    departures: new Departures({ timing, self, calls, roster }),
    comparisons: new RecordComparisons({ runtime, timing, ledger, status, usage }),
    clock,
    status,
    facts,
    isOverloaded,
  };
  const meetings = new RivalMeetings({ watch: rivalWatch, ...context });
  return context;
}

/** Creates the components that keep the members, their states and the leadership in order. */
export function composeMemberCluster(
  context: MemberContext,
  { backend, supervisor, recovery }: ServerParts,
  isAwaitingHolders: () => boolean,
): MemberClusterComponents {
  const { logRules, peers, status, consensus } = context;
  const suspensions = new Suspensions(consensus);
  const checkIdentity = (): void => suspensions.set('identity', peers.identityInUse ? identityInUseText : null);
  peers.onChange(checkIdentity);
  checkIdentity();

  const failback = new FailbackController({ isAwaitingHolders, ...context }, () => supervisor.isCertificateRefused());
  const states = new StateHashMonitor({
    failback,
    onOdd: (why) => {
      suspensions.set('state', why);
      supervisor.restart({ ...backend.restartResynced(why), notice: notice('STATE_REFILLED', resyncedText) });
    },
    ...context,
  });
  const versions = new LedgerVersionUpgrader({ absentMsMax: logRules.versionWaitMs.upgrade, ...context });
  const rivals = new RivalWatch({ raiseVersion: () => versions.raiseAmongMembers(), ...context });
  const duplicates = new DuplicateIdentityDetector({
    onConflict: (why) => {
      status.hasDuplicate = true;
      suspensions.set('clone', why);
    },
    // The other process may have voted under this identity. Every start asks the peers for such forgotten votes.
    onKept: () => {
      status.hasDuplicate = false;
      recovery.restart(restartAsIs(keptText));
    },
    ...context,
  });
  const members = new MembershipReconciler({
    failback,
    nextStep: backend.nextMemberStep,
    isPaused: () => backend.recovery.isDue(),
    ...context,
  });
  return { failback, states, versions, rivals, duplicates, members, suspensions };
}
