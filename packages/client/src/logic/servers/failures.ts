import { signInAdvice } from '../../errors/sign-in-advice.ts';
import { stallAdvice, stalledState } from '../../errors/stall-advice.ts';
import type { ServersKind } from '../inputs.ts';
import type { ClientFailure } from '../outputs.ts';
import type { ServerLinks } from './server-links.ts';

/** A server has responded, and the client can't use it. */
const refusalCodes = ['SERVER_NOT_TRUSTED', 'PROTOCOL_UNSUPPORTED', 'CRYPTO_UNSUPPORTED'] as const;

/** Failures that waiting does not fix. */
const permanentCodes = [...refusalCodes, 'ADDRESS_INVALID'] as const;

/** A measured wait, without the few milliseconds by which a timer is late. */
export const secondsText = (ms: number): string =>
  `${ms < 10_000 ? Math.round(ms / 100) / 10 : Math.round(ms / 1000)} s`;

/** Quotes a server's `BUSY`, whose cause may be an overload or a full disk. */
export const busyText = (answer: string): string => `The license server responded: ${answer} Try again later.`;

/** The failure for calls if every address has the same permanent error; otherwise undefined. */
export function permanentFailure(links: ServerLinks): ClientFailure | undefined {
  const code = permanentCodes.find((candidate) => links.haveAllFailedWith(candidate));
  if (code === undefined) return undefined;
  const servers = links.failures();
  return { code, message: servers[0]?.message ?? code, details: { servers } };
}

/**
 * Why no leader answered, with the state of each server that answers. Hosted seats have no quorum that a user could
 * know of or restore, so they are only unreachable.
 */
export function noLeaderFailure(links: ServerLinks, waitedMs: number, kind: ServersKind): ClientFailure {
  const permanent = permanentFailure(links);
  if (permanent !== undefined) return permanent;
  const within = ` within ${secondsText(waitedMs)}`;
  const servers = links.all();
  // Standbys owe no answer, so nothing shows that a change of networks has ended their connections too.
  const hasSilentLeader = servers.some(({ isStale, state }) => isStale && state === 'in-control');
  const isCutOff = servers.every(({ isStale, state }) => isStale || (hasSilentLeader && state === 'standby'));
  if (kind === 'hosted' || isCutOff) return noServerFailure(links, within, links.stalled());
  const states = servers.map(({ server, state, isStale }) => `${server.name} is ${isStale ? 'silent' : state}`);
  return {
    code: 'NO_QUORUM',
    message:
      `No leader was available${within} (${states.join(', ')}). New seats are granted once the ` +
      'servers have a quorum, such as two of three; existing seats are kept. Check lic status, then try again.' +
      links.lookups.advice(),
    details: { servers: servers.map(({ server, state }) => ({ name: server.name, state })) },
  };
}

/** Why no server was reached, for each address. Servers that have responded come first, as the likely cause. */
export function noServerFailure(links: ServerLinks, within = '', stalled: readonly string[] = []): ClientFailure {
  const servers = [
    ...stalled.map((address) => ({ address, code: 'TIMEOUT', message: stalledState })),
    ...links.lookups.withPending(links.failures()).filter(({ address }) => !stalled.includes(address)),
  ];
  for (const { address } of links.all()) {
    const isListed = servers.some((failure) => failure.address === address);
    if (!isListed) servers.push({ address, code: 'TIMEOUT', message: 'the server did not handle the request' });
  }
  const refused = servers.filter(({ code }) => refusalCodes.some((refusal) => refusal === code));
  const unreached = servers.filter((server) => !refused.includes(server));
  const sentences =
    refused.length === 0
      ? [`No license server could be reached${within}.`]
      : [...refused.map(stateOf), `No other license server could be reached${within}.`];
  if (stalled.length > 0) sentences.push(`A server accepted the connection, but did not respond. ${stallAdvice}`);
  else if (refused.length === 0) sentences.push('Check the addresses and the network, then try again.');
  if (links.areAllStrangers) sentences.push(signInAdvice);
  if (unreached.length > 0) sentences.push(`Tried ${unreached.map(stateOf).join('; ')}`);
  return { code: 'NO_SERVER', message: sentences.join(' '), details: { servers } };
}

const stateOf = ({ address, message }: { address: string; message: string }): string => `${address}: ${message}`;

/** The failure of a request with `user` or `project` at a server without `holderFields`. */
export const upgradeRequired: ClientFailure = {
  code: 'UPGRADE_REQUIRED',
  message:
    'The license servers do not support a user or project for each request. Ask the administrator to upgrade the servers and finalize the upgrade.',
};
