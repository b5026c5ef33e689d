import { type Notice, notice } from '@lic/protocol';
import * as z from 'zod';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { usageMarkSchema } from '../../usage/usage-mark.ts';
import { KeptValue, type KeptValueParts } from './kept-value.ts';
import { type Position, witnessedPosition, witnessSchema } from './position.ts';

export interface RollbackNoticeParts extends KeptValueParts {
  readonly logRules: Pick<ServerContext['logRules'], 'isLogShared'>;
  readonly ledger: Pick<ServerContext['ledger'], 'summary'>;
  readonly peers: Pick<ServerContext['peers'], 'instance'>;
  readonly status: Pick<ServerContext['status'], 'view'>;
}

/** A committed record that the log does not have, and who knew of it. */
const lossSchema = usageMarkSchema.extend({
  instance: z.string().nullable(),
  witness: witnessSchema,
  /** The stamp of the automatic recovery, if this server has committed it. */
  recoveredAtMs: z.number().optional(),
});

/**
 * Remembers a rollback across restarts, and reports it until an administrator has accepted it. The automatic recovery
 * protects the seats, but only a person can put newer directories back, or repeat the lost changes.
 */
export class RollbackNotice {
  readonly #parts: RollbackNoticeParts;
  readonly #kept: KeptValue<z.infer<typeof lossSchema>>;

  constructor(parts: RollbackNoticeParts) {
    this.#parts = parts;
    this.#kept = new KeptValue(parts, 'rolled-back.json', lossSchema);
  }

  /** Returns the lost record of an earlier run. The usage files may have dropped it before the recovery was committed. */
  async read(): Promise<Position | undefined> {
    await this.#kept.read();
    const loss = this.#kept.value;
    return loss?.instance === this.#parts.peers.instance ? witnessedPosition(loss.witness, loss) : undefined;
  }

  /** `recoveredAtMs` is set once this server has committed the automatic recovery. */
  keep({ records, hash, witness, atMs }: Position, recoveredAtMs?: number): void {
    const isKept = recoveredAtMs === undefined && this.#kept.value?.hash === hash;
    if (witness === undefined || atMs === undefined || isKept) return;
    this.#kept.set({ records, hash, atMs, witness, instance: this.#parts.peers.instance, recoveredAtMs });
  }

  notices(): readonly Notice[] {
    const { logRules, ledger, peers, status } = this.#parts;
    const loss = this.#kept.value;
    // A shared log is only ever restored on purpose, and has no newer directories to go back to.
    if (loss?.instance !== peers.instance || logRules.isLogShared) return [];
    const isUpToDate = ['in-control', 'standby'].includes(status.view().state);
    if (!isUpToDate || loss.recoveredAtMs !== ledger.summary().recoveryStampMs) return [];
    const who = loss.witness === 'client' ? 'A client has a signed receipt for' : 'The usage files contained';
    const when = new Date(loss.atMs).toISOString().slice(0, 19).replace('T', ' ');
    const text = `The servers are running on an older copy of their data. ${who} usage record ${loss.records} (${when} UTC), but that record is missing from the log. Checkouts have therefore been closed until all seats from before have expired.`;
    return [notice('ROLLED_BACK', text)];
  }
}
