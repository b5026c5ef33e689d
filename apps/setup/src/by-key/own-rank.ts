import { lookup } from 'node:dns/promises';
import { hostIn, portIn } from '@lic/common/src/config/address.ts';
import { addressServers, firstPort } from '@lic/common/src/config/server-addresses.ts';
import { ownAddresses } from '@lic/common/src/system/own-addresses.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { endpointOf } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import type { SiteMember } from '@lic/protocol/internal/api';
import { isLoopback } from '@lic/runtime/internal/addresses';
import { listenAddresses } from '@lic/server/src/check/address-families.ts';
import { checkListening, checkServers } from '@lic/server/src/check/check-network.ts';
import { type Finding, failed, hasErrors, printFindings, warning } from '@lic/server/src/check/finding.ts';
import { portStep } from '../vendors/choose-addresses.ts';
import { checkUnused } from '../vendors/draft-vendor.ts';
import { askForServers, isLocalName } from './ask-for-servers.ts';

/** Half of what servers tolerate between their clocks (guarantee T3 Clock alarm). */
export const clockOffsetMsMax = 30_000;

/** The addresses of a license's servers by rank, and which of them this machine is. */
export interface OwnRank {
  readonly servers: string[];
  readonly rank: number;
}

/** What decides the rank of this machine. */
export interface OwnRankOptions {
  readonly servers?: string | undefined;
  readonly as?: string | undefined;
  /** The servers of other vendors on this machine. */
  readonly others: readonly SiteMember[];
  /** How far this machine's clock is from the vendor's, at least. */
  readonly clockOffsetMs?: number | undefined;
  /** The identity key of a server that may still run on this machine's ports. */
  readonly runningKey?: string | undefined;
}

/** Finds this machine in the list, and checks names, ports and the clock. Prints what fails, and throws `USAGE`. */
export async function checkedRank(options: OwnRankOptions): Promise<OwnRank> {
  const { others, clockOffsetMs = 0 } = options;
  const list = options.servers ?? (await askForServers(options.as, addressed));
  const servers = addressed(list, defaultPort(others));
  const addresses = servers.map(({ address }) => address);
  const clock = `This machine's clock is ${Math.round(clockOffsetMs / 1000)} s off from the vendor's. Synchronize it with NTP.`;
  assertPassed([
    ...(await checkServers({ listen: [] }, { servers }, { key: undefined })),
    ...(clockOffsetMs > clockOffsetMsMax ? [failed('clock', new LicError('CLOCKS_DISAGREE', clock))] : []),
  ]);
  const at = await ownIndex(addresses, options.as);
  const own = servers[at]?.addresses ?? [];
  checkUnused(own, others);
  assertPassed(await checkListening(await listenAddresses(own), options.runningKey));
  const local = addresses.map(hostIn).filter(isLocalName);
  printFindings(
    [...new Set(local)].map((host) => warning('servers', `Other machines cannot reach a server at ${host}.`)),
  );
  return { servers: addresses, rank: at + 1 };
}

/** Parses a list of servers. */
export function addressed(list: string, port = firstPort) {
  const blanks = list.split(',').map((_, at) => ({ name: `server ${at + 1}`, address: `tls://host:${port}` }));
  return addressServers(list, blanks, true).map((one, at) => ({
    ...one,
    rank: at + 1,
    key: '',
    address: one.addresses[0] ?? '',
  }));
}

/** The server of this machine that has most addresses of a list. Entries without a port are a further vendor's. */
export function serverWithList<Member extends SiteMember>(list: string, site: readonly Member[]): Member | undefined {
  const endpointsOf = (servers: readonly { readonly addresses: readonly string[] }[]): string[] =>
    servers.flatMap(({ addresses }) => addresses.slice(0, 1).map(endpointOf));
  const wanted = endpointsOf(addressed(list, defaultPort(site)));
  return site.find(({ servers }) => {
    const shared = endpointsOf(servers).filter((one) => wanted.includes(one));
    return servers.length === wanted.length && shared.length > wanted.length / 2;
  });
}

/** Only the configurations decide, and no probe, so that machines which choose at the same time agree. */
function defaultPort(others: readonly SiteMember[]): number {
  const used = new Set(others.flatMap(({ servers }) => servers).flatMap(({ addresses }) => addresses.map(portIn)));
  let port = firstPort;
  while (used.has(port) || used.has(port + 1)) port += portStep;
  return port;
}

function assertPassed(findings: readonly Finding[]): void {
  if (!hasErrors(findings)) return;
  printFindings(findings);
  throw usageError('Nothing was registered. Fix the errors, and rerun the command. --servers also accepts host:port.');
}

async function ownIndex(addresses: readonly string[], as: string | undefined): Promise<number> {
  const isNamed = (address: string): boolean =>
    as !== undefined && endpointOf(addressed(as, portIn(address))[0]?.address ?? '') === endpointOf(address);
  const matches = as === undefined ? await Promise.all(addresses.map(isLocal)) : addresses.map(isNamed);
  const count = matches.filter(Boolean).length;
  if (count === 1) return matches.indexOf(true);
  const list = addresses.map(endpointOf).join(', ');
  throw usageError(
    `${as === undefined ? 'This machine' : `--as ${as}`} matches ${count === 0 ? 'none' : 'several'} of ${list}. Specify this machine's entry with --as ADDRESS.`,
  );
}

/** Whether an address is one of this machine's. */
export async function isLocal(server: string): Promise<boolean> {
  const own = ownAddresses();
  const found = await lookup(hostIn(server), { all: true });
  return found.some(({ address }) => isLoopback(address) || own.includes(address));
}
