// What the writer of a sample's `incidents/` and its tests have in common.
import { fileLogStore } from '@lic/consensus';
import { createLedger } from '@lic/core/internal/ledger';
import type { LogEntry } from '@lic/interfaces';

/** A ledger with all its views. */
export type WholeLedger = ReturnType<typeof createLedger>;

/** The moments of which `incidents/` has a backup, in the order of the log. */
export const moments = ['changed-lease', 'wrong-time', 'time-reset', 'stopped', 'yielding', 'other-gone'] as const;

/** One of {@link moments}. */
export type Moment = (typeof moments)[number];

/** It needs several commands. */
export const largePolicy = `policy: 1\n${'# Nothing but a comment.\n'.repeat(16_500)}groups:\n  design: [ann]\n`;

/** The contents of `half-policy.json`: a snapshot between two parts of the large policy. */
export interface HalfPolicy {
  readonly index: number;
  /** In base64. */
  readonly chunks: readonly string[];
}

/** A ledger that has the state of a snapshot, or an empty one. It takes any license's signature for granted. */
export async function ledgerOf(snapshot?: AsyncIterable<Uint8Array>): Promise<WholeLedger> {
  const ledger = createLedger({ verifyLicense: () => {} });
  if (snapshot !== undefined) await ledger.restore(snapshot);
  return ledger;
}

/** The commands in the log of a stopped server. */
export async function commandsIn(directory: string): Promise<readonly LogEntry[]> {
  const store = fileLogStore({ directory });
  const { entries } = await store.open();
  await store.close();
  return entries.filter(({ kind }) => kind === 'command');
}

/** Applies commands, as a server does. */
export async function applyAll(ledger: WholeLedger, commands: readonly LogEntry[]): Promise<void> {
  for (const { index, data } of commands) {
    await ledger.prepare(data);
    ledger.apply(index, data);
  }
}
