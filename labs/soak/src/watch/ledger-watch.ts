import { readFileSync } from 'node:fs';
import { entryBytesIn, filesBelow } from '@lic/bench/scale/disk-usage';
import { inspectSnapshot } from '@lic/consensus/internal';
import { createLedger } from '@lic/core/internal/ledger';

/** The ledger's size in the newest snapshot. */
export interface LedgerFacts {
  readonly index: number;
  /** The newest snapshot alone. */
  readonly snapshotBytes: number;
  /** Includes ended sessions that are still remembered. */
  readonly sessions: number;
  readonly grants: number;
  readonly queued: number;
  /** The average size of a log entry. */
  readonly entryBytes: number;
}

/** Reads ledgers from snapshots, each once. */
export class LedgerWatch {
  #path: string | undefined;
  #facts: LedgerFacts | undefined;

  /** Reads the newest snapshot in a log's directory. Returns the previous result if there is none. */
  async look(log: string): Promise<LedgerFacts | undefined> {
    const newest = filesBelow(log)
      .filter((path) => path.endsWith('.snap'))
      .toSorted()
      .at(-1);
    if (newest === undefined || newest === this.#path) return this.#facts;
    try {
      const snapshot = inspectSnapshot(readFileSync(newest));
      if (snapshot === undefined) return this.#facts;
      const { meta, state } = snapshot;
      const ledger = createLedger({ verifyLicense: () => undefined });
      await ledger.restore(
        (async function* () {
          yield state;
        })(),
      );
      const { sessions, grants, queued } = ledger.summary();
      this.#facts = {
        index: meta.index,
        snapshotBytes: state.byteLength,
        sessions,
        grants,
        queued,
        entryBytes: entryBytesIn(log),
      };
      this.#path = newest;
    } catch {
      // A newer snapshot has replaced this one, and is read next time.
    }
    return this.#facts;
  }
}
