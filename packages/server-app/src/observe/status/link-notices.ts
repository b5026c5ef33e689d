import { errorCode, errorMessage } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import type { LinkFailureReason } from '../../cluster/peers/link-failure.ts';
import type { ReportedFailure } from '../../cluster/replica/server-facts.ts';

interface Explanation {
  readonly text: string;
  readonly advice: string;
}

const explanations: Record<LinkFailureReason, (failure: ReportedFailure, server: string) => Explanation> = {
  refused: ({ address }) => ({
    text: `Nothing listens at ${address}.`,
    advice: 'Start it. It catches up by itself. If it runs, check `listen` in its configuration, and the firewall.',
  }),
  timeout: ({ address }) => ({
    text: `Connections to ${address} time out.`,
    advice: 'Check that its machine is up, and that the network and the firewall let the servers connect.',
  }),
  name: ({ address, detail }) => ({
    text: `The name in ${address} has no address: ${detail}.`,
    advice: 'Correct the name in DNS or in `servers`, or repair the name servers that the other servers use.',
  }),
  certificate: ({ address, detail }, server) => ({
    text: `The certificate at ${address} is refused (${detail}).`,
    advice: `Correct \`tls.cert\` of ${server}, or \`tls.ca\` of the other servers. Run \`lic serve --reread -c CONFIG\` on each server whose file you have changed. If the certificate is another server's, correct DNS or \`servers\` instead.`,
  }),
  silent: ({ address }, server) => ({
    text: `Connections to ${address} are accepted, but get no answer.`,
    advice: `Check whether ${server} is paused, overloaded, or waiting for its disk. If it is not, check the MTU: the network may drop large packets.`,
  }),
  'wrong-server': ({ address, detail }, server) => ({
    text: `The address ${address} leads to the wrong server: ${detail}`,
    advice: `Correct the name of ${server} in DNS, or correct its address in \`servers\` and restart the servers one at a time.`,
  }),
  handshake: ({ address, detail }, server) => ({
    text: `A server runs at ${address}, but the link is refused: ${detail}`,
    advice: `Check that DNS and \`servers\` lead to ${server}, and that both servers have the same license, and data directories of the same triad.`,
  }),
  other: ({ address, detail }, server) => ({
    text: `Connections to ${address} fail (${detail}).`,
    advice: `Check that ${server} runs, and the network and any proxy in front of it.`,
  }),
};

/** Says why `server` can't be connected to, and what helps. A newer server may report a reason that is unknown here. */
export function explainFailure(failure: ReportedFailure, server: string): Explanation {
  const reason = Object.hasOwn(explanations, failure.reason) ? (failure.reason as LinkFailureReason) : 'other';
  return explanations[reason](failure, server);
}

/** Why a server is missing from a report. */
export interface Silence {
  /** The error of the call for its facts. */
  readonly error: unknown;
  readonly waitedMs: number;
  /** The last failure of its link; undefined while the link is up, and before a dial has failed. */
  readonly failure: ReportedFailure | undefined;
}

/** The notice about a server whose facts are missing. */
export function lostNotice(server: string, { error, waitedMs, failure }: Silence): Notice {
  const lost = (text: string, advice: string): Notice => notice('SERVER_LOST', text, { advice });
  if (failure !== undefined) {
    const { text, advice } = explainFailure(failure, server);
    return lost(`The server does not answer. ${text}`, advice);
  }
  const code = errorCode(error);
  if (code === 'PEER_UNREACHABLE') return notice('SERVER_LOST', 'The server does not answer.');
  if (code !== 'PEER_TIMEOUT' && code !== 'PEER_BUSY')
    return lost(`The server runs, but gives no status: ${errorMessage(error)}`, 'Read the log of that server.');
  return lost(
    `The server is connected, but has not answered within ${waitedMs / 1_000} s.`,
    'Check whether it is paused, overloaded, or waiting for its disk, and check the network to it.',
  );
}

/** The notice at a server that has no link to `peer`, although both answer the server that makes the report. */
export function linkDownNotice(peer: string, failure: ReportedFailure | undefined): Notice {
  const text = `It has no link to ${peer}.`;
  if (failure === undefined) return notice('LINK_DOWN', text, { about: peer });
  // "Start it" would be wrong: both servers run.
  const { text: why, advice } = explainFailure(failure, peer);
  const isNetwork = ['refused', 'timeout', 'other'].includes(failure.reason);
  return notice('LINK_DOWN', `${text} ${why}`, { about: peer, ...(isNetwork ? {} : { advice }) });
}
