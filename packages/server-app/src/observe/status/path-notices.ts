import type { PeerId } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { noticeAt } from '@lic/protocol/internal';
import type { PeerEndpoint } from '../../cluster/peers/peer-endpoint.ts';
import type { PathFacts, ReportedFailure, ServerFacts } from '../../cluster/replica/server-facts.ts';
import { explainFailure } from './link-notices.ts';

/** What one server has found about its path to another one. Both are given by name. */
export interface NamedPath extends Omit<PathFacts, 'peer'> {
  readonly from: string;
  readonly to: string;
}

const mtuAdvice = 'The network between the servers is dropping large messages. Correct the MTU setting first.';

/** The findings of all servers that have answered. */
export function pathsOf(
  servers: readonly PeerEndpoint[],
  gathered: ReadonlyMap<PeerId, Pick<ServerFacts, 'paths'>>,
): readonly NamedPath[] {
  return servers.flatMap((from) =>
    servers.flatMap((to) => {
      const path = gathered.get(from.id)?.paths.find(({ peer }) => peer === to.id);
      return path === undefined ? [] : [{ ...path, from: from.name, to: to.name }];
    }),
  );
}

/** Makes one notice for each pair of servers, with the same id whichever of the two has made the finding. */
export function pairNotices(
  paths: readonly NamedPath[],
  noticeOf: (other: string, path: NamedPath) => Notice,
): readonly Notice[] {
  return distinct(
    paths.map((path) => {
      const { from, to } = path;
      return from < to ? noticeAt(from, noticeOf(to, path)) : noticeAt(to, noticeOf(from, path));
    }),
  );
}

/** One notice for each server at whose addresses new connections keep failing, although its links work. */
export function unreachableNotices(paths: readonly NamedPath[]): readonly Notice[] {
  return distinct(
    paths.flatMap((path) => path.failures.map((failure) => noticeAt(path.to, unreachable(path, failure)))),
  );
}

function unreachable({ to, losesLargeMessages }: NamedPath, failure: ReportedFailure): Notice {
  if (losesLargeMessages && failure.reason === 'silent')
    return notice('ADDRESS_UNREACHABLE', `Existing connections work, but new ones to ${failure.address} stall.`, {
      advice: mtuAdvice,
    });
  if (failure.reason !== 'timeout') {
    const { text, advice } = explainFailure(failure, to);
    return notice('ADDRESS_UNREACHABLE', `Existing connections work, but new ones fail. ${text}`, { advice });
  }
  const advice =
    'Open the port in all firewalls between the servers, and check that the address points to the correct host.';
  return notice('ADDRESS_UNREACHABLE', `Existing connections work, but new ones to ${failure.address} time out.`, {
    advice,
  });
}

export function largeMessageNotices(paths: readonly NamedPath[]): readonly Notice[] {
  const lossy = paths.filter(({ losesLargeMessages }) => losesLargeMessages);
  return pairNotices(lossy, (other) => {
    const text = `Large messages between this server and ${other} are being dropped, although small messages are delivered.`;
    return notice('LARGE_MESSAGES_LOST', text, { about: other });
  });
}

/**
 * Gives the advice about the MTU to the notices that lost messages cause. A report's own messages are large, so the
 * servers on such a path look lost, and the usual advice would be to start them.
 */
export function withMtuAdvice(notices: readonly Notice[], paths: readonly NamedPath[]): Notice[] {
  const lossy = paths.filter(({ losesLargeMessages }) => losesLargeMessages);
  return notices.map((one) => (lossy.some((path) => isEffectOf(path, one)) ? { ...one, advice: mtuAdvice } : one));
}

function isEffectOf({ from, to }: NamedPath, { code, id, server }: Notice): boolean {
  if (code === 'SERVER_LOST') return server === from || server === to;
  return code === 'NO_QUORUM' || id === `LINK_DOWN/${from}@${to}` || id === `LINK_DOWN/${to}@${from}`;
}

function distinct(notices: readonly Notice[]): readonly Notice[] {
  return notices.filter(({ id }, at) => notices.findIndex((other) => other.id === id) === at);
}
