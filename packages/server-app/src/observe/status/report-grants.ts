import type { GrantView, Ledger } from '@lic/core';
import type { PeerId } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import type { PeerRoster } from '../../cluster/roster/peer-roster.ts';
import { grantInReport } from './report-rows.ts';
import { charsOf, statusLimits } from './status-limits.ts';

export interface ReportGrantsParts {
  readonly ledger: Pick<Ledger, 'grants' | 'summary'>;
  readonly clock: { stampMs(): number };
  readonly roster: Pick<PeerRoster, 'servers'>;
  /** The standby that relays the client of a session to this server. */
  readonly relayedBy: (session: string) => PeerId | undefined;
  /** See `ClientActivity.freeInMs`; undefined unless this server is the leader. */
  readonly freeInMs?: (grant: GrantView) => number | undefined;
}

/** The first grants, as many as a report has room for. */
export function grantsInReport({
  ledger,
  clock,
  roster,
  relayedBy,
  freeInMs,
}: ReportGrantsParts): Pick<StatusReport, 'grants' | 'grantsCut' | 'grantCount'> {
  const grants: StatusReport['grants'] = [];
  let chars = 0;
  for (const grant of ledger.grants()) {
    const leftMs = grant.state === 'ending' ? freeInMs?.(grant) : undefined;
    const endingUntilMs = leftMs === undefined ? undefined : clock.stampMs() + leftMs;
    const relay = relayedBy(grant.session);
    const row = grantInReport(grant, { relayedBy: roster.servers.find(({ id }) => id === relay)?.name, endingUntilMs });
    chars += charsOf(row);
    if (grants.length === statusLimits.grantsMax || chars > statusLimits.grantCharsMax)
      return { grants, grantsCut: true, grantCount: ledger.summary().grants };
    grants.push(row);
  }
  return { grants, grantsCut: false };
}
