import { signInAdvice } from '../../sign-in-advice.ts';
import type { ServersKind } from '../inputs.ts';
import type { Failure } from '../outputs.ts';
import type { ServerLinks } from './server-links.ts';

/** Failures that waiting does not fix. */
const permanentCodes = ['SERVER_NOT_TRUSTED', 'PROTOCOL_UNSUPPORTED', 'CRYPTO_UNSUPPORTED', 'ADDRESS_INVALID'] as const;

/** The failure for calls if every address has the same permanent error; otherwise undefined. */
export function permanentFailure(links: ServerLinks): Failure | undefined {
  const code = permanentCodes.find((candidate) => links.haveAllFailedWith(candidate));
  if (code === undefined) return undefined;
  const servers = links.failures();
  return { code, message: servers[0]?.message ?? code, details: { servers } };
}

/**
 * Why no leader answered, with the state of each server that answers. Hosted seats have no quorum that a user could
 * know of or restore, so they are only out of reach.
 */
export function noLeaderFailure(links: ServerLinks, waitedMs: number, kind: ServersKind): Failure {
  const permanent = permanentFailure(links);
  if (permanent !== undefined) return permanent;
  const servers = links.all();
  // Stand-bys owe no answer, so nothing shows that a change of networks has ended their connections too.
  const hasSilentLeader = servers.some(({ isStale, state }) => isStale && state === 'in-control');
  const isCutOff = servers.every(({ isStale, state }) => isStale || (hasSilentLeader && state === 'standby'));
  if (kind === 'hosted' || isCutOff) return noServerFailure(links, ` within ${waitedMs / 1000} s`);
  const states = servers.map(({ server, state, isStale }) => `${server.name} is ${isStale ? 'silent' : state}`);
  return {
    code: 'NO_QUORUM',
    message:
      `No server was in control within ${waitedMs / 1000} s (${states.join(', ')}). New seats are granted once the ` +
      'servers have a quorum, such as two of three; held seats are kept. See lic status, then try again.' +
      links.lookups.advice(),
    details: { servers: servers.map(({ server, state }) => ({ name: server.name, state })) },
  };
}

/** Why no server was reached, for each address. */
export function noServerFailure(links: ServerLinks, within = ''): Failure {
  const servers = [...links.lookups.withPending(links.failures())];
  for (const { address } of links.all()) {
    const isListed = servers.some((failure) => failure.address === address);
    if (!isListed) servers.push({ address, code: 'TIMEOUT', message: 'the server has not served the request' });
  }
  const tried = servers.map(({ address, message }) => `${address}: ${message}`);
  return {
    code: 'NO_SERVER',
    message:
      `No license server could be reached${within}. Check the addresses and the network, then try again.` +
      (links.areAllStrangers ? ` ${signInAdvice}` : '') +
      (tried.length === 0 ? '' : ` Tried ${tried.join('; ')}`),
    details: { servers },
  };
}
