import { errorCode, errorMessage } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { isNetworkFailure, type LinkFailureReason } from '../../cluster/peers/link-failure.ts';
import { explainTooOld } from '../../cluster/peers/supported-releases.ts';
import type { ReportedFailure } from '../../cluster/replica/server-facts.ts';

interface Explanation {
  readonly text: string;
  readonly advice: string;
}

const explanations: Record<LinkFailureReason, (failure: ReportedFailure, server: string) => Explanation> = {
  'too-old': (_failure, server) => explainTooOld(server),
  refused: ({ address }) => ({
    text: `Connections to ${address} fail: connection refused.`,
    advice:
      'Start the server; it catches up automatically. If the server is already running, check its `listen` setting and the firewall rules.',
  }),
  timeout: ({ address }) => ({
    text: `Connections to ${address} time out.`,
    advice:
      "Check that the server's machine is up, and that the network and the firewall allow the servers to connect.",
  }),
  name: ({ address, detail }) => ({
    text: `The hostname in ${address} does not resolve: ${detail}.`,
    advice: 'Correct the hostname in DNS or in `servers`, or fix the DNS resolvers that the other servers use.',
  }),
  certificate: ({ address, detail }, server) => ({
    text: `The certificate at ${address} was rejected (${detail}).`,
    advice: `Correct \`tls.cert\` on ${server}, or \`tls.ca\` on the other servers. Then run \`lic serve --reread -c CONFIG\` on each server that you changed. If the certificate belongs to another server, correct DNS or \`servers\` instead.`,
  }),
  silent: ({ address }, server) => ({
    text: `Connections to ${address} are accepted, but get no response.`,
    advice: `Check whether ${server} is paused, overloaded, or blocked on disk I/O. If it is not, check the MTU, because the network may be dropping large packets.`,
  }),
  'wrong-server': ({ address, detail }, server) => ({
    text: `The address ${address} points to the wrong server: ${detail}`,
    advice: `Correct the hostname of ${server} in DNS, or correct its address in \`servers\` and restart the servers one at a time.`,
  }),
  handshake: ({ address, detail }, server) => ({
    text: `A server is running at ${address}, but the connection was rejected: ${detail}`,
    advice: `Check that DNS and the \`servers\` setting point to ${server}. Also check that all servers have the same license, and that their data directories belong to the same triad.`,
  }),
  other: ({ address, detail }, server) => ({
    text: `Connections to ${address} fail (${detail}).`,
    advice: `Check that ${server} is running, and check the network and any proxy in front of it.`,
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
  const lost = (text: string, advice: string, cause = 'OTHER'): Notice => ({
    ...notice('SERVER_LOST', text, { advice }),
    cause: { code: cause },
  });
  if (failure !== undefined) {
    const { text, advice } = explainFailure(failure, server);
    if (failure.reason === 'too-old') return lost(`The server is refused. ${text}`, advice, 'PEER_TOO_OLD');
    const cause = isNetworkFailure(failure.reason) ? 'NO_CONNECTION' : 'OTHER';
    return lost(`The server does not answer. ${text}`, advice, cause);
  }
  const code = errorCode(error);
  if (code === 'PEER_UNREACHABLE')
    return { ...notice('SERVER_LOST', 'The server does not answer.'), cause: { code: 'NO_CONNECTION' } };
  if (code !== 'PEER_TIMEOUT' && code !== 'PEER_BUSY')
    return lost(
      `The server is running, but did not report its status: ${errorMessage(error)}`,
      "Check that server's log.",
    );
  return lost(
    `The server is connected, but did not respond within ${waitedMs / 1_000} s.`,
    'Check whether the server is paused, overloaded, or blocked on disk I/O. Also check the network connection to that server.',
  );
}

/** The notice at a server that has no link to `peer`, although both answer the server that makes the report. */
export function linkDownNotice(peer: string, failure: ReportedFailure | undefined): Notice {
  const text = `The server is not connected to ${peer}.`;
  if (failure === undefined) return notice('LINK_DOWN', text, { about: peer });
  // "Start the server" would be wrong: both servers run.
  const { text: why, advice } = explainFailure(failure, peer);
  return notice('LINK_DOWN', `${text} ${why}`, {
    about: peer,
    ...(isNetworkFailure(failure.reason) ? {} : { advice }),
  });
}
