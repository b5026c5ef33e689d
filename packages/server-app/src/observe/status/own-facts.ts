import type { Cause, PeerId, TroubleCode } from '@lic/interfaces';
import type { Notice } from '@lic/protocol';
import { noticeLine } from '@lic/protocol/internal';
import { versionFacts } from '../../cluster/members/upgrade-hold.ts';
import { wantedBy } from '../../cluster/members/wanted-settings.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { LedgerStateMachine } from '../../cluster/replica/ledger-state-machine.ts';
import type { ServerFacts } from '../../cluster/replica/server-facts.ts';
import type { ConnectionCounts } from '../../edge/clients/connection-counts.ts';
import { historyFacts, notFollowingNotices } from './histories.ts';
import { refusalNotices } from './refusal-notices.ts';

/** The facts that the components of a server contribute. */
export interface ComponentFacts {
  readonly notices: readonly Notice[];
  readonly counts: Pick<ConnectionCounts, 'all' | 'plain' | 'origins'>;
  /** Servers whose link has no TLS. */
  readonly plainPeers: readonly PeerId[];
  readonly measured: Pick<ServerFacts, 'paths' | 'writeMs' | 'pauses' | 'longestPauseMs' | 'uptimeMs'>;
}

type OwnFactsParts = Pick<ServerContext, 'options' | 'ledger' | 'license' | 'roster' | 'peers' | 'clock' | 'status'>;

/** Collects the facts that this server reports to the others. */
export async function ownFacts(
  context: OwnFactsParts,
  stateMachine: LedgerStateMachine,
  { notices, counts, plainPeers, measured }: ComponentFacts,
): Promise<ServerFacts> {
  const { options, status, clock, ledger, peers } = context;
  const { origins } = counts;
  const all = [...notices, ...(await ownNotices(context)), ...(options.notices?.() ?? [])].map((one) => ({
    ...one,
    advice: options.adviceFor?.(one) ?? one.advice,
  }));
  const { state, trouble, troubleCause } = status.view();
  const consensus = status.consensus?.status();
  // A silent link counts as down once its replacement has failed.
  const unlinked = peers.peers().filter((peer) => !peers.isUp(peer) || peers.failureOf(peer) !== undefined);
  return {
    state,
    pid: options.pid ?? null,
    version: options.version ?? null,
    lastApplied: consensus?.appliedIndex ?? 0,
    stateHash: stateMachine.hash(),
    hashNotes: stateMachine.hashNotes(),
    clockAlarm: clock.alarm,
    trouble,
    ...(trouble !== null && { troubleCause: troubleCause ?? causeOfQuotedError(trouble) }),
    notices: all.map(noticeLine),
    noticeDetails: all,
    licenseHash: ledger.summary().licenseHash,
    history: historyFacts(context),
    hostId: options.identity.hostId,
    clients: counts.all,
    listen: options.listen,
    diskFreeBytes: options.diskFreeBytes?.(),
    ...versionFacts(context),
    wantedSettings: wantedBy(options),
    unlinked: unlinked.map((peer) => ({ peer, failure: peers.failureOf(peer) })),
    heard: peers.peers().filter((peer) => peers.isHeard(peer)),
    ...measured,
    isConfirmed: consensus?.localLog?.isConfirmed,
    isLockedOut: options.isLockedOut?.(),
    ...(options.acceptsPlain === true ? { plain: { clients: counts.plain, servers: plainPeers } } : {}),
    ...(origins.length > 0 ? { origins } : {}),
  };
}

/** An engine that reports no cause may quote the operating system's error. */
function causeOfQuotedError(trouble: string): Cause<TroubleCode> {
  return { code: /no space left on device/i.test(trouble) ? 'DISK_FULL' : 'OTHER' };
}

async function ownNotices(parts: OwnFactsParts): Promise<readonly Notice[]> {
  const { license, peers, roster } = parts;
  const notices = [...(await license.notices()), ...notFollowingNotices(parts)];
  return [...notices, ...refusalNotices(peers.refusals(), roster, peers)];
}
