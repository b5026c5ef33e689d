import { errorCode } from '@lic/interfaces';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { SessionTable } from '../table/session-table.ts';

interface DisconnectParts extends Pick<MemberContext, 'ledger' | 'propose' | 'logger'> {
  readonly table: Pick<SessionTable, 'get'>;
}

/**
 * Releases a session's grants with `reclaim: 'disconnect'` if its client has closed its connection (guarantee L6 Release
 * on disconnect). Called when a connection ends, and after each grant, since that may have been in flight then.
 */
export function releaseIfClosed({ table, ledger, propose, logger }: DisconnectParts, session: string): void {
  const record = table.get(session);
  if (record?.state !== 'closed') return;
  if (!ledger.grantsOf(session).some(({ reclaim }) => reclaim === 'disconnect')) return;
  propose({ kind: 'disconnect', session, epoch: record.epoch }).catch((error: unknown) => {
    // The reclaim timer reclaims these grants later.
    logger.debug('could not release grants after a disconnect', { session, code: errorCode(error) });
  });
}
