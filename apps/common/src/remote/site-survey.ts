import { parseBySchema } from '@lic/core/internal';
import type { TransportFactory } from '@lic/interfaces';
import { inSlices } from '@lic/overload';
import type { StatusReport } from '@lic/protocol';
import type { Site } from '@lic/protocol/api';
import {
  type SiteMember,
  type SiteTriad,
  siteSchema,
  summarizeFailure,
  summarizeTriad,
  type TriadSummary,
} from '@lic/protocol/internal/api';
import { runtime } from '@lic/runtime';
import { askStatus, bestReport, connect, describeFailure } from './requests.ts';
import type { Access, KnownServer } from './server-list.ts';

/** How long a survey waits for the report of a server that has accepted the connection. */
const reportTimeoutMs = 3_000;
/** A survey takes at most the time to connect and that of a report. */
const surveyTimeoutMs = 8_000;

const anonymous = (address: string): KnownServer => ({ address, name: '', rank: undefined, token: undefined });

/** A server surveys its site for anybody who asks, and a report may have thousands of pools. */
const summarize = (report: StatusReport): Promise<TriadSummary> => inSlices(runtime, summarizeTriad(report));

/** The servers of a triad, each at its first address, and the trust in its vendor. */
export function reachOf({ servers, vendorKeys }: SiteMember, transports: readonly TransportFactory[]) {
  return {
    servers: servers.flatMap(({ addresses }) => addresses.slice(0, 1).map(anonymous)),
    access: { vendorKey: vendorKeys, transports } satisfies Access,
  };
}

/**
 * Asks all triads for their public reports simultaneously, so a triad that hangs costs its own timeout and nothing
 * else. No secret is sent.
 *
 * @param ownReport Replaces the connections to the triad that is marked as own.
 */
export function surveyTriads(
  members: readonly SiteMember[],
  transports: readonly TransportFactory[],
  ownReport?: () => Promise<StatusReport>,
): Promise<SiteTriad[]> {
  const triads = members.map(async (member) => {
    const { vendor, vendorKeys, servers, isOwn } = member;
    const summary = await (isOwn && ownReport ? ownReport().then(summarize) : summaryOf(member, transports)).catch(
      (error: unknown) => summarizeFailure('unknown', describeFailure(error)),
    );
    return { vendor, vendorKeys, servers, isOwn, ...summary };
  });
  return Promise.all(triads);
}

async function summaryOf(member: SiteMember, transports: readonly TransportFactory[]): Promise<TriadSummary> {
  const { servers, access } = reachOf(member, transports);
  // The reason stays on the machine: it could quote a password from the configuration.
  if (servers.length === 0)
    return summarizeFailure(
      'unknown',
      "The server's configuration, license or key can't be read: see `lic serve --check`.",
    );
  const answers = await askStatus(servers, { ...access, answerTimeoutMs: reportTimeoutMs });
  const report = bestReport(answers);
  if (report !== undefined) return summarize(report);
  const [reason] = answers.flatMap((answer) => ('error' in answer ? [describeFailure(answer.error)] : []));
  return summarizeFailure('unreachable', `No server responded. ${reason}`);
}

/** A server's view of its site, or the error. */
export type SiteAnswer = { readonly site: Site } | { readonly error: unknown };

/** Asks all these servers for their views simultaneously. They differ while a vendor is being added. */
export function askSite(servers: readonly KnownServer[], access: Access): Promise<readonly SiteAnswer[]> {
  const answers = servers.map(async (server): Promise<SiteAnswer> => {
    try {
      await using connection = await connect(server, { ...access, answerTimeoutMs: surveyTimeoutMs });
      return { site: parseBySchema(siteSchema, (await connection.admin({ verb: 'site' })).result) };
    } catch (error) {
      return { error };
    }
  });
  return Promise.all(answers);
}

/** The triads of all views, each once. A view with a report of the triad is preferred. */
export function triadsIn(answers: readonly SiteAnswer[]): readonly SiteTriad[] {
  const triads = new Map<string, SiteTriad>();
  for (const triad of answers.flatMap((answer) => ('site' in answer ? answer.site.triads : []))) {
    const id = JSON.stringify([triad.vendor, triad.servers.map(({ addresses }) => addresses[0])]);
    const known = triads.get(id)?.health;
    const isBetter = known === 'unreachable' || (known === 'no-quorum' && triad.health !== 'unreachable');
    if (known === undefined || isBetter) triads.set(id, triad);
  }
  return [...triads.values()];
}
