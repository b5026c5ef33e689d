import type { Ledger } from '@lic/core';
import { createLedger } from '@lic/core/internal/ledger';
import { sleep } from '@lic/runtime/internal/async';
import type { ServerContext } from '../../cluster/replica/context.ts';

export interface ReplayedLogParts extends Pick<ServerContext, 'runtime' | 'timing' | 'ledger'> {
  readonly license: Pick<ServerContext['license'], 'readLicense'>;
  readonly status: Pick<ServerContext['status'], 'view' | 'consensus'>;
}

/** The outcome of all entries in a server's log, whether or not it knows them to be committed. */
export interface ReplayedLog {
  readonly ledger: ServerContext['ledger'];
  /** The usage records of the entries that the server has not applied. They end with the last record of `ledger`. */
  readonly lines: readonly string[];
  /** The number of the first of them. */
  readonly from: number;
  /** False if a part of the log can't be read or applied. */
  readonly isWhole: boolean;
}

/** How long a server with a quorum gets to apply its newest entries, which is cheaper than a copy of its ledger. */
const settleRoundsMax = 10;
/** The entries that are replayed before the server's other work has its turn. */
const entriesPerSlice = 256;

/**
 * Applies the rest of the log to a copy of the ledger. A server that has started without a quorum has applied nothing
 * after its snapshot, and its usage files are not synced, so only the log has what it has acknowledged.
 */
export async function replayLog(parts: ReplayedLogParts): Promise<ReplayedLog> {
  const { runtime, ledger, license, status } = parts;
  const isApplied = await settle(parts);
  const commands = isApplied ? [] : (status.consensus?.unappliedCommands?.() ?? null);
  const from = ledger.usage().records + 1;
  if (commands === null || commands.length === 0) return { ledger, lines: [], from, isWhole: commands !== null };

  const copy = createLedger({ verifyLicense: () => {}, readLicense: (text) => license.readLicense(text) });
  if (isFormed(ledger)) await copy.restore(ledger.snapshot());
  const lines: string[] = [];
  try {
    for (const [at, command] of commands.entries()) {
      await copy.prepare(command);
      for (const { line } of copy.apply(at + 1, command).lines) lines.push(line);
      if ((at + 1) % entriesPerSlice === 0) await sleep(runtime, 0);
    }
  } catch {
    // A later release has written the entry.
    return { ledger: copy, lines, from, isWhole: false };
  }
  return { ledger: copy, lines, from, isWhole: true };
}

/** Returns whether the server has applied the entries that its log had at the call. */
async function settle({ runtime, timing, status }: ReplayedLogParts): Promise<boolean> {
  const { consensus } = status;
  if (consensus === undefined) return true;
  const { lastIndex } = consensus.status();
  for (let round = 0; round < settleRoundsMax && hasQuorum(status); round++) {
    if (consensus.status().appliedIndex >= lastIndex) return true;
    await sleep(runtime, timing.roundMs);
  }
  return false;
}

export function hasQuorum(status: Pick<ServerContext['status'], 'view'>): boolean {
  const { state } = status.view();
  return state === 'in-control' || state === 'standby';
}

function isFormed(ledger: Ledger): boolean {
  return ledger.summary().licenseHash !== null;
}
