import { createLedger } from '@lic/core/internal/ledger';
import type { LogEntry } from '@lic/interfaces';
import { type Acknowledgement, acknowledgements } from './acknowledgements.ts';
import { type SyncedLog, syncedLogs } from './synced-log.ts';
import type { SystemCall } from './system-calls.ts';

/** The result of checking all acknowledgements. */
export interface Proof {
  /** The number of acknowledgements of each kind. */
  readonly counts: Readonly<Record<Acknowledgement['kind'], number>>;
  /** The acknowledgements that came before the syncs that should have covered them. */
  readonly early: readonly string[];
}

/** A grant exists only once this many servers have it on disk (guarantee I4 Nothing lost). */
const quorum = 2;

/**
 * Compares what servers sent on their sockets with what their disks held by then: a standby acknowledges an entry only
 * once its own disk has it, and a client gets a grant only once two disks have it.
 */
export function proveDurability(servers: ReadonlyMap<string, readonly SystemCall[]>): Proof {
  const logs = new Map([...servers].map(([name, calls]) => [name, syncedLogs(calls)] as const));
  const newest = [...logs.values()].map((synced) => synced.at(-1)?.entries ?? []);
  const grantedWith = entriesOfGrants(newest.toSorted((a, b) => b.length - a.length)[0] ?? []);
  const counts = { entries: 0, grant: 0 };
  const early: string[] = [];
  for (const [name, calls] of servers)
    for (const said of acknowledgements(calls)) {
      counts[said.kind]++;
      const index = said.kind === 'entries' ? said.upTo : (grantedWith.get(said.grant) ?? Infinity);
      const having = [...logs].filter(([, synced]) => lastSynced(synced, said.atSeconds) >= index).map(([who]) => who);
      const isCovered = said.kind === 'entries' ? having.includes(name) : having.length >= quorum;
      if (!isCovered)
        early.push(
          `${name} acknowledged ${said.kind} ${index} while it was on the disks of ${having.join(', ') || 'nobody'}`,
        );
    }
  return { counts, early };
}

/** The newest entry that was certainly durable at that time; 0: none. */
function lastSynced(synced: readonly SyncedLog[], atSeconds: number): number {
  const last = synced.findLast((log) => log.atSeconds <= atSeconds);
  return last?.entries.at(-1)?.index ?? 0;
}

/** Keyed by grant: the entry that granted it. */
function entriesOfGrants(log: readonly LogEntry[]): ReadonlyMap<string, number> {
  const ledger = createLedger({ verifyLicense: () => {} });
  const found = new Map<string, number>();
  for (const { index, kind, data } of log)
    if (kind === 'command')
      for (const event of ledger.apply(index, data).events)
        if (event.kind === 'granted') found.set(event.grant.id, index);
  return found;
}
