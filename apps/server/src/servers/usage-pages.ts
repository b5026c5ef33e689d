import type { UsageLines } from '@lic/core';
import { verbResults } from '@lic/protocol/api';
import { connect, tokenMissing, unwrapped } from './ask.ts';
import type { Access, KnownServer } from './server-list.ts';

/**
 * All lines of the usage record. All servers have the same, so if one fails the next continues.
 *
 * @throws `UNAUTHORIZED` if no token fits, else the last error.
 */
export async function* usagePages(servers: readonly KnownServer[], access: Access): AsyncGenerator<UsageLines> {
  let next = 1;
  let failure: unknown = tokenMissing();
  for (const server of servers) {
    if (server.token === undefined) continue;
    try {
      for await (const page of pagesOf(server, access, next)) {
        yield page;
        next = page.line + page.texts.length;
      }
      return;
    } catch (error) {
      failure = error;
    }
  }
  throw unwrapped(failure);
}

async function* pagesOf(server: KnownServer, access: Access, begin: number): AsyncGenerator<UsageLines, void> {
  await using connection = await connect(server, access);
  for (let from = begin; ; ) {
    const { result } = await connection.admin({ verb: 'usage', from }, server.token ?? '');
    const { first, lines } = verbResults.usage.parse(result);
    if (lines.length > 0) {
      yield { source: server.address, line: from, texts: lines };
      from += lines.length;
    } else if (first > from) from = first;
    else return;
  }
}
