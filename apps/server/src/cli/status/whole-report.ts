import type { ServerConnection } from '@lic/client';
import { printError } from '@lic/common/src/output/print.ts';
import { type Answered, connect, describeFailure, unwrapped } from '@lic/common/src/remote/requests.ts';
import type { Access } from '@lic/common/src/remote/server-list.ts';
import { parseBySchema } from '@lic/core/internal';
import type { StatusReport } from '@lic/protocol';
import { statusReportSchema, type WantedReservations, withAllPools } from '@lic/protocol/internal';
import { allGrants } from './all-rows.ts';

/** Where the pages come from. With a token, they show names. */
interface PageSource {
  readonly connection: Pick<ServerConnection, 'admin'>;
  readonly token: string | undefined;
}

/**
 * An answer's report, with all its pools and grants, and up to `reservations` of each pool. If a page can't be fetched,
 * it says so on standard error, and the report keeps its flags.
 */
export async function wholeReport(answer: Answered, access: Access, reservations: number): Promise<StatusReport> {
  const { server, isFull } = answer;
  let { report } = answer;
  if (!isCut(report)) return report;
  try {
    await using connection = await connect(server, access);
    const source = { connection, token: isFull ? server.token : undefined };
    report = await withPools(report, source, { count: reservations });
    report = await withGrants(report, source);
  } catch (error) {
    printError(`The lists are incomplete: ${describeFailure(unwrapped(error, access))}`);
  }
  return report;
}

function isCut({ poolsCut, grantsCut, pools }: StatusReport): boolean {
  return grantsCut || poolsCut === true || pools.some(({ reservationsCut }) => reservationsCut === true);
}

/** The report with all its pools. */
export function withPools(
  report: StatusReport,
  { connection, token }: PageSource,
  reservations: WantedReservations,
): Promise<StatusReport> {
  return withAllPools(report, async (query) => (await connection.admin(query, token)).result, reservations);
}

/** The report with all its grants. */
export async function withGrants(report: StatusReport, { connection, token }: PageSource): Promise<StatusReport> {
  if (!report.grantsCut) return report;
  // Pages don't say through which server a client comes.
  const relays = new Map(report.grants.map(({ id, relayedBy }) => [id, relayedBy]));
  const { rows } = await allGrants((query) => connection.admin(query, token));
  // A report has fewer fields than a page.
  const grants = parseBySchema(statusReportSchema.shape.grants, rows).map((grant) => {
    const relayedBy = relays.get(grant.id);
    return relayedBy === undefined ? grant : { ...grant, relayedBy };
  });
  const { grantCount: _, ...rest } = report;
  return { ...rest, grants, grantsCut: false };
}
