import type { License } from '@lic/core';
import { isOneServerAtMost, needsSharedLog, serverChanges } from '@lic/core/internal';
import { type ConfiguredMember, LicError } from '@lic/interfaces';
import { plural } from '@lic/runtime/internal/text';

/**
 * Refuses a reload that exchanges more than one server, or a second one during an exchange
 * (guarantee M4 Members). A server that has not joined yet may always be exchanged, since it may
 * never start.
 *
 * @throws `ONE_SERVER_AT_A_TIME`; `LICENSE_REFUSED` if the number of servers needs a shared log, or where the only
 * server would be exchanged: its successor would not know of the seats that are taken here.
 */
export function checkServerExchange(current: License, next: License, members: readonly ConfiguredMember[]): void {
  const limit = needsSharedLog(next);
  if (limit !== null)
    throw new LicError('LICENSE_REFUSED', limit, {
      details: { reason: 'SERVERS_NEED_SHARED_LOG' },
    });
  const changes = serverChanges(current, next);
  if (!isOneServerAtMost(changes)) {
    throw refused(
      `The new license adds ${plural(changes.added.length, 'server key')} and drops ${changes.removed.length}. ` +
        'Replace one server at a time, and load a new license for each replacement. This limit does not apply to changes of server names, addresses or ranks.',
    );
  }
  if (next.servers.length === 1 && changes.added.length === 1) {
    throw new LicError(
      'LICENSE_REFUSED',
      'The new license replaces the only server, which cannot be done while it runs. Stop this server, then start the new one ' +
        'with that license. It starts with an empty ledger, and checkouts open after the longest reclaim timeout.',
      { details: { reason: 'ONLY_SERVER' } },
    );
  }
  const voters = members.flatMap(({ id, voter }) => (voter ? [id] : []));
  const missing = current.servers.find(({ key }) => !voters.includes(key));
  const leaving = changes.removed.find((key) => voters.includes(key));
  if (missing === undefined || leaving === undefined) return;
  const nameOf = (key: string): string => current.servers.find((server) => server.key === key)?.name ?? key;
  throw refused(
    `${missing.name} (${missing.key}) has not joined yet, so ${nameOf(leaving)} can't be replaced now. Start ${missing.name}, or load a ` +
      'license with another server in its place. `lic status` shows when the server can vote.',
  );
}

function refused(message: string): LicError {
  return new LicError('ONE_SERVER_AT_A_TIME', message);
}
