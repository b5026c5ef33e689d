import { type Notice, notice } from '@lic/protocol';
import { noticeCodes } from '@lic/protocol/internal';
import { withoutScheme } from '@lic/runtime/internal/addresses';
import type { Refusal } from '../../cluster/peers/refusals.ts';
import { explainTooOld } from '../../cluster/peers/supported-releases.ts';
import type { TriadPeers } from '../../cluster/peers/triad-peers.ts';
import type { PeerRoster } from '../../cluster/roster/peer-roster.ts';

const otherInstance = { advice: noticeCodes.OTHER_INSTANCE.advice };

const stranger = {
  severity: 'info',
  advice:
    'If the server that is trying to connect has been replaced, stop it. Otherwise, correct the peer addresses in its configuration.',
} as const;

/**
 * The causes with which a dial has reached another server than the one it was meant for. One wrong name causes them on
 * all servers, so only the notice about the missing link reports it.
 */
const misdirected: ReadonlySet<string> = new Set(['WRONG_KEY', 'WRONG_RECEIVER', 'SELF_CONNECTION']);

/** One notice for each remote side and cause, whichever side has dialled or refused, and over whichever transport. */
export function refusalNotices(
  refusals: readonly Refusal[],
  roster: Pick<PeerRoster, 'isServer' | 'nameOf' | 'find'>,
  links: Pick<TriadPeers, 'peers' | 'isUp'>,
): readonly Notice[] {
  const notices = new Map<string, Notice>();
  const hasAllLinks = links.peers().every((peer) => links.isUp(peer));
  for (const { peer, address, code, message } of refusals) {
    const cause = code.replace('PEER_SAYS_', '');
    // A replaced server dials until it is stopped, and the refusal is how it learns of its removal.
    const isReplaced = peer !== null && !roster.isServer(peer) && roster.find(peer) !== undefined;
    // A handshake times out if a server is paused. The notice about its link says so, and ends with the pause.
    if (isReplaced || misdirected.has(cause) || cause === 'HANDSHAKE_TIMEOUT') continue;
    if (code === 'PEER_TOO_OLD' && peer !== null) {
      notices.set(`${code}/${peer}`, tooOldNotice(roster.nameOf(peer)));
      continue;
    }
    // The port of a server that dials differs for each connection.
    const host = withoutScheme(address).replace(/:\d+$/, '');
    const who = peer !== null && roster.isServer(peer) ? `${roster.nameOf(peer)} at ${host}` : host;
    const about = `${cause}/${who}`;
    // This server's own refusal says more than the other side's refusal.
    if (cause !== code && notices.has(about)) continue;
    const text = `A link with ${who} was refused: ${message} (${code})`;
    // A server that restarts from a snapshot no longer knows the replaced keys. With all its links, it lacks nobody.
    const isStranger = hasAllLinks && code === 'UNKNOWN_KEY';
    const options = { about, ...(cause === 'OTHER_INSTANCE' && otherInstance), ...(isStranger && stranger) };
    notices.set(about, notice('LINK_REFUSED', text, options));
  }
  return [...notices.values()];
}

function tooOldNotice(server: string): Notice {
  const { text, advice } = explainTooOld(server);
  return notice('PEER_TOO_OLD', text, { about: server, advice });
}
