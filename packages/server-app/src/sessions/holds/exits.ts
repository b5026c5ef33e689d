import { errorCode } from '@lic/interfaces';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { RequestsInFlight } from '../table/requests-in-flight.ts';
import type { SessionTable } from '../table/session-table.ts';

interface ExitParts extends Pick<MemberContext, 'ledger' | 'propose' | 'logger'> {
  readonly table: Pick<SessionTable, 'get'>;
  readonly inFlight: Pick<RequestsInFlight, 'has'>;
}

/**
 * Says goodbye for a client whose process has exited (guarantee L12 Exiting processes). Called when a connection ends,
 * and after each request, since the goodbye takes the sequence number after the last one.
 */
export function endIfExited({ table, inFlight, ledger, propose, logger }: ExitParts, session: string): void {
  const record = table.get(session);
  if (record?.state !== 'exited' || inFlight.has(session)) return;
  const view = ledger.session(session);
  if (view === undefined) return;
  const seq = view.lastSeq + 1;
  // With the epoch of the closed connection, the ledger refuses it if the session has been resumed.
  propose({ kind: 'goodbye', session, seq, awaited: seq, attempt: 1, epoch: record.epoch }).catch((error: unknown) => {
    // The reclaim timer reclaims the session later.
    logger.debug('could not end the session of an exited process', { session, code: errorCode(error) });
  });
}
