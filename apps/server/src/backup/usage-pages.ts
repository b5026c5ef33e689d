import type { ServerConnection } from '@lic/client';
import { printError } from '@lic/common/src/output/print.ts';
import { connect, tokenMissing, unwrapped } from '@lic/common/src/remote/requests.ts';
import type { Access, KnownServer } from '@lic/common/src/remote/server-list.ts';
import { isServerTooOld } from '@lic/common/src/remote/server-release.ts';
import { splitLicenses, type UsageLines } from '@lic/core';
import { parseBySchema } from '@lic/core/internal';
import { isLicError, LicError } from '@lic/interfaces';
import { type VerbResult, verbResults } from '@lic/protocol/internal/api';
import { runtime } from '@lic/runtime';
import { sleep } from '@lic/runtime/internal/async';
import { plural } from '@lic/runtime/internal/text';
import { markOf } from '@lic/server-app/internal';

/** A server writes a usage record shortly after the ledger has applied it, so a page is polled for this many times. */
const attemptsMax = 100;
const pauseMs = 100;

/** What the servers say about the end of their usage record. */
export interface UsageEnd {
  /** The number of a signature record that covers all earlier records. Absent if there is no quorum. */
  readonly last?: number;
  /** The files of the active license. Absent if no server was reached. */
  readonly licenses?: readonly string[];
}

/**
 * Asks the leader, through any server, to sign the usage record. Never throws, since an unsigned record can still be
 * read.
 */
export async function signUsage(servers: readonly KnownServer[], access: Access): Promise<UsageEnd> {
  let end: UsageEnd = {};
  for (const server of servers) {
    if (server.token === undefined) continue;
    const connection = await connect(server, access).catch(() => undefined);
    if (connection === undefined) continue;
    const { license } = connection.welcome;
    if (license !== undefined) end = { licenses: splitLicenses(license) };
    const answer = await connection.admin({ verb: 'usageSign' }, server.token).catch(() => undefined);
    connection.close();
    const signed = verbResults.usageSign.safeParse(answer?.result);
    if (signed.success) return { ...end, last: signed.data.records };
  }
  return end;
}

/**
 * The lines of the usage record up to record `last`, or all lines. Every server has the same lines, so if one server
 * fails the next one continues.
 *
 * @throws `UNAUTHORIZED` if no token is accepted, else the last error.
 */
export async function* usagePages(
  servers: readonly KnownServer[],
  access: Access,
  last?: number,
): AsyncGenerator<UsageLines> {
  const position = { next: 1, last };
  let failure: unknown = tokenMissing();
  let isBehind = false;
  for (const server of servers) {
    if (server.token === undefined) continue;
    try {
      return yield* pagesOf(server, access, position);
    } catch (error) {
      if (!isServerTooOld(failure)) failure = error;
      isBehind ||= isLicError(error, 'USAGE_RECORD_BEHIND');
    }
  }
  // A server with a full disk still has the older records.
  if (!isBehind) throw unwrapped(failure);
  printError(
    `Records ${position.next} to ${last} are omitted because the servers have not written them to disk yet. Run \`lic status\` for details.`,
  );
}

/** Advances `position.next`. */
async function* pagesOf(
  server: KnownServer,
  access: Access,
  position: { next: number; readonly last: number | undefined },
): AsyncGenerator<UsageLines, void> {
  const { last = Number.POSITIVE_INFINITY } = position;
  const read = position.last === undefined ? readPage : readCommittedPage;
  await using connection = await connect(server, access);
  while (position.next <= last) {
    const from = position.next;
    const { first, records, lines } = await read(connection, server.token ?? '', from);
    if (lines.length > 0) {
      const numbers = lines.map((line) => markOf(line)?.records ?? 0);
      const end = numbers.lastIndexOf(last);
      yield { source: server.address, line: from, texts: end < 0 ? lines : lines.slice(0, end + 1) };
      // If the record has a gap or is damaged, line numbers and record numbers differ.
      const newest = numbers.at(-1) ?? 0;
      position.next = newest >= from && newest <= records ? newest + 1 : from + lines.length;
    } else if (first > from) position.next = first;
    else return;
  }
}

type UsagePage = VerbResult<'usage'>;

async function readPage(connection: ServerConnection, token: string, from: number): Promise<UsagePage> {
  return parseBySchema(verbResults.usage, (await connection.admin({ verb: 'usage', from }, token)).result);
}

/**
 * The page that begins with a committed record. Waits until the server has written it, or throws `USAGE_RECORD_BEHIND`.
 */
export async function readCommittedPage(connection: ServerConnection, token: string, from: number): Promise<UsagePage> {
  for (let attempts = 1; ; attempts++) {
    const page = await readPage(connection, token, from);
    if (page.records >= from) return page;
    if (attempts >= attemptsMax)
      throw new LicError(
        'USAGE_RECORD_BEHIND',
        `The server has only ${plural(page.records, 'usage record')}, but the replicated log shows that there should be more. Run \`lic status\` for details.`,
      );
    await sleep(runtime, pauseMs);
  }
}
