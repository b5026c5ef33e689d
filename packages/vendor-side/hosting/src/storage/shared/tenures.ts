import type { CustomerMark } from './shared-store.ts';
import { inOrderOf } from './store-batches.ts';
import { judgeTenure } from './takeover-rules.ts';
import type { TenureWriter } from './tenure-writer.ts';

/** What one confirming write has to look at. */
export interface TenureCheck {
  readonly labels: readonly string[];
  /** The label of a customer whose row lacks commits, if there is one. */
  findLoss(rows: readonly CustomerMark[]): string | undefined;
  /** Confirms the heartbeats that waited when the check began, and ends the tenures that are over. */
  conclude(rows: readonly CustomerMark[]): void;
}

/** The customers that a process has taken. */
export class Tenures {
  readonly #held = new Set<TenureWriter>();
  /** Those with a heartbeat that waits. */
  readonly #waiting = new Set<TenureWriter>();
  /** Tenures that have ended for an unknown reason, by label. The reason may be lost commits. */
  readonly #doubtful = new Map<string, TenureWriter>();
  /** Tenures whose rows may still name this process. While it is alive, no other would take them as orphans. */
  readonly #unreleased = new Set<TenureWriter>();

  /** Whether somebody waits for the next check. */
  get isCheckWanted(): boolean {
    return this.#waiting.size > 0 || this.#doubtful.size > 0;
  }

  /** A new takeover would hide what has happened to the customer's last tenure. */
  isDoubtful(label: string): boolean {
    return this.#doubtful.has(label);
  }

  add(writer: TenureWriter): void {
    this.#held.add(writer);
  }

  awaitConfirmation(writer: TenureWriter): void {
    this.#waiting.add(writer);
  }

  /** Ends a tenure whose row no longer names this process. */
  end(writer: TenureWriter): void {
    this.#held.delete(writer);
    this.#waiting.delete(writer);
    writer.end();
  }

  /** Ends a tenure without knowing its row. The next check looks at that, and then releases it. */
  giveUp(writer: TenureWriter): void {
    if (writer.hasEnded) return;
    this.end(writer);
    this.#doubtful.set(writer.mark.label, writer);
    this.releaseLater(writer);
  }

  giveUpAll(): void {
    for (const writer of this.#held) this.giveUp(writer);
  }

  releaseLater(writer: TenureWriter): void {
    this.#unreleased.add(writer);
  }

  /** Begins a check of the tenures that need one, or of all. Only one check runs at a time. */
  beginCheck(isOfAll: boolean): TenureCheck {
    const writers = [...(isOfAll ? this.#held : this.#waiting), ...this.#doubtful.values()];
    const checked = writers.map((writer) => ({ writer, mark: writer.mark, waiting: writer.unconfirmed }));
    const labels = checked.map(({ mark }) => mark.label);
    const verdictsOf = (rows: readonly CustomerMark[]) => {
      const found = inOrderOf(labels, rows);
      return checked.map((one, at) => {
        // Entries that were appended during the check may not be in its rows, and an erasure may be.
        const lastIndex = Math.min(one.mark.lastIndex, one.writer.lastIndex);
        return { ...one, verdict: judgeTenure({ ...one.mark, lastIndex }, found[at]) };
      });
    };
    return {
      labels,
      findLoss: (rows) => verdictsOf(rows).find(({ verdict }) => verdict === 'lostCommits')?.mark.label,
      conclude: (rows) => {
        for (const { writer, mark, waiting, verdict } of verdictsOf(rows)) {
          if (this.#doubtful.get(mark.label) === writer) this.#doubtful.delete(mark.label);
          if (verdict === 'inForce') writer.confirmed(waiting);
          else this.end(writer);
          if (writer.unconfirmed === 0) this.#waiting.delete(writer);
        }
        this.#releaseGivenUp();
      },
    };
  }

  /** Ends all tenures, since the store takes no more writes of their store epoch. */
  endAll(): void {
    for (const writer of this.#held) this.end(writer);
    this.#doubtful.clear();
    this.#unreleased.clear();
  }

  #releaseGivenUp(): void {
    for (const writer of this.#unreleased) {
      if (this.#doubtful.get(writer.mark.label) === writer) continue;
      this.#unreleased.delete(writer);
      writer.release(true).catch(() => this.releaseLater(writer));
    }
  }
}
