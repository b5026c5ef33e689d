import { hostIn, portIn } from '@lic/common/src/config/address.ts';
import { printError } from '@lic/common/src/output/print.ts';
import {
  type Answered,
  askStatus,
  bestAnswer,
  checkReleases,
  connect,
  describeFailure,
  type StatusAnswer,
  unwrapped,
} from '@lic/common/src/remote/requests.ts';
import {
  type Access,
  resolveAccess,
  resolveServers,
  type ServerListOptions,
} from '@lic/common/src/remote/server-list.ts';
import { splitLicenses } from '@lic/core';
import type { LmstatFacts } from '@lic/flexnet/lmstat';
import { isLicError } from '@lic/interfaces';
import type { WantedReservations } from '@lic/protocol/internal';
import { isLoopback } from '@lic/runtime/internal/addresses';
import * as z from 'zod';
import { allWaiting } from './all-rows.ts';
import type { PathServer } from './license-path.ts';
import { withGrants, withPools } from './whole-report.ts';

type Failed = Exclude<StatusAnswer, Answered>;

/** What {@link lmstatFacts} asks, and whom. */
interface Request {
  /** Replaces the servers of the options. */
  readonly path: readonly PathServer[] | undefined;
  readonly hasHolders: boolean;
  readonly reservations: WantedReservations;
  readonly timeoutMs: number | undefined;
}

/** The facts of each triad that answers. Servers that no answer accounts for are named on standard error. */
export async function lmstatFacts(options: ServerListOptions, request: Request): Promise<readonly LmstatFacts[]> {
  const { path, timeoutMs } = request;
  const access = {
    ...(await resolveAccess(options, path === undefined)),
    ...(timeoutMs && { answerTimeoutMs: timeoutMs }),
  };
  const listed = path === undefined ? options : { ...options, servers: path.map(({ address }) => address).join() };
  const first = await askStatus(await resolveServers(listed), access);
  const needsTls = (options.ca ?? process.env['LIC_CA']) !== undefined;
  const assumed = new Set(needsTls ? [] : path?.filter((one) => one.isSchemeAssumed).map(({ address }) => address));
  const retried = unexplained(first).filter(
    ({ server, error }) => assumed.has(server.address) && !isLicError(error, 'SERVER_NOT_TRUSTED'),
  );
  const answers = [...first, ...(await askWithoutTls(retried, options, access))];
  checkReleases(answers);
  for (const { server, error } of unexplained(answers)) printError(`${server.address}: ${describeFailure(error)}`);
  return Promise.all(bestOfEachTriad(answers).map((best) => completed(best, access, request)));
}

/** The token is used only on this machine, so that nobody who blocks TLS gets to read the names of users. */
async function askWithoutTls(
  failed: readonly Failed[],
  options: ServerListOptions,
  access: Access,
): Promise<readonly Answered[]> {
  if (failed.length === 0) return [];
  const addresses = failed.map(({ server }) => server.address.replace(/^tls:/, 'tcp:'));
  const servers = (await resolveServers({ ...options, servers: addresses.join() })).map((server) =>
    isLoopback(hostIn(server.address)) ? server : { ...server, token: undefined },
  );
  return (await askStatus(servers, access)).filter((answer) => 'report' in answer);
}

const endpointOf = (address: string): string => `${portIn(address)}@${hostIn(address).toLowerCase()}`;
const endpointsOf = ({ server, report }: Answered): readonly string[] =>
  [server.address, ...report.servers.flatMap(({ addresses }) => addresses)].map(endpointOf);

/** The failures of servers whose state no report shows. */
function unexplained(answers: readonly StatusAnswer[]): readonly Failed[] {
  const known = new Set(answers.filter((answer) => 'report' in answer).flatMap(endpointsOf));
  return answers.filter((answer) => 'error' in answer).filter(({ server }) => !known.has(endpointOf(server.address)));
}

/** A list may name the servers of several vendors. Reports that have a server in common are of one triad. */
function bestOfEachTriad(answers: readonly StatusAnswer[]): readonly Answered[] {
  const given = answers.filter((answer) => 'report' in answer);
  if (given[0] === undefined) return [];
  const endpoints = new Set(endpointsOf(given[0]));
  const same = given.filter((answer) => endpointsOf(answer).some((one) => endpoints.has(one)));
  return [bestAnswer(same) ?? given[0], ...bestOfEachTriad(given.filter((answer) => !same.includes(answer)))];
}

/** Fetches what a status report omits: the vendor, the queues, and the rest of its lists. */
async function completed(
  { server, report, isFull }: Answered,
  access: Access,
  { hasHolders, reservations }: Request,
): Promise<LmstatFacts> {
  await using connection = await connect(server, access);
  const token = isFull ? server.token : undefined;
  const [license] = splitLicenses(connection.welcome.license ?? '{}');
  const { vendor } = z.object({ vendor: z.string().default('lic') }).parse(JSON.parse(license.trim()));
  if (!report.quorum) return { report: { ...report, grants: [] }, vendor, queue: [] };
  try {
    const pooled = await withPools(report, { connection, token }, reservations);
    if (!hasHolders) return { report: { ...pooled, grants: [] }, vendor, queue: [] };
    const whole = await withGrants(pooled, { connection, token });
    if (whole.pools.every(({ queued }) => queued === 0)) return { report: whole, vendor, queue: [] };
    const { rows } = await allWaiting((query) => connection.admin(query, token));
    return { report: whole, vendor, queue: rows };
  } catch (error) {
    throw unwrapped(error);
  }
}
