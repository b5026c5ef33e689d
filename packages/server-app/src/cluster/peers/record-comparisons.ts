import type { Ledger } from '@lic/core';
import { parseUsageLine } from '@lic/core/internal';
import type { ConsensusTiming, PeerId, Runtime } from '@lic/interfaces';
import type { ServerState } from '@lic/protocol';
import { sleep } from '@lic/runtime/internal/async';
import { type ConsumptionMark, consumptionLimits, firstConsumptions } from './first-consumptions.ts';
import { beginSearch, type ForkSearch, narrowed, nextNumbers } from './fork-search.ts';
import type { ConsumptionsQuestion, RecordExchange, RecordMark, RecordQuestions } from './rival-exchange.ts';

/** This server's usage files. */
interface ComparedFiles {
  /** Resolves to the numbers of the first and the last record. */
  open(): Promise<{ readonly first: number; readonly records: number }>;
  read(from: number): Promise<{ readonly lines: readonly string[] }>;
  /** Null if the record was deleted, and undefined if it is not written yet. */
  hashOf(n: number): Promise<string | null | undefined>;
}

export interface RecordComparisonsParts {
  readonly runtime: Runtime;
  readonly timing: ConsensusTiming;
  readonly ledger: Pick<Ledger, 'usage'>;
  readonly status: { view(): { readonly state: ServerState } };
  readonly usage: () => ComparedFiles | undefined;
}

/** Where two usage records part. */
export interface Fork extends ForkSearch {
  /** The other instance's first consumptions after the fork. */
  readonly consumptions?: readonly ConsumptionMark[];
}

interface Comparison {
  readonly peer: PeerId;
  search: ForkSearch;
  consumptions: readonly ConsumptionMark[];
  isFinished: boolean;
}

/** The longest time for a comparison, ms. It includes the wait for the next dial. */
const compareMsMax = 5_000;

/** Compares this server's usage record with that of another instance, in their meetings. Only hashes are exchanged. */
export class RecordComparisons implements RecordExchange {
  readonly #parts: RecordComparisonsParts;
  readonly #running = new Set<Comparison>();

  constructor(parts: RecordComparisonsParts) {
    this.#parts = parts;
  }

  /** The finished search; undefined if this server has no usage files to read, or the peer has not answered in time. */
  async compareWith(peer: PeerId): Promise<Fork | undefined> {
    const { runtime, timing, usage } = this.#parts;
    const own = await usage()
      ?.open()
      .catch(() => undefined);
    if (own === undefined) return undefined;
    const comparison: Comparison = { peer, search: beginSearch(own), consumptions: [], isFinished: false };
    const untilMs = runtime.monotonic() + compareMsMax;
    this.#running.add(comparison);
    while (!comparison.isFinished && runtime.monotonic() < untilMs) await sleep(runtime, timing.roundMs);
    this.#running.delete(comparison);
    const { search, consumptions } = comparison;
    return nextNumbers(search).length === 0 ? { ...search, consumptions } : undefined;
  }

  async ask(peer: PeerId, theirs: RecordQuestions): Promise<void> {
    for (const comparison of this.#running) {
      if (comparison.peer !== peer) continue;
      if (!(await this.#findFork(comparison, theirs))) return;
      await askConsumptions(comparison, theirs);
    }
  }

  async consumptionsOf({ from, skip }: ConsumptionsQuestion): Promise<readonly ConsumptionMark[]> {
    const page = await this.#parts.usage()?.read(from);
    return firstConsumptions(page?.lines ?? []).slice(skip, skip + consumptionLimits.inAnswerMax);
  }

  /** A server that is catching up would report records as absent that its instance has. */
  marksOf(numbers: readonly number[]): Promise<readonly RecordMark[]> {
    const { ledger, status, usage } = this.#parts;
    const { state } = status.view();
    const markOfInstance = async (n: number): Promise<RecordMark> => {
      if (state !== 'in-control' && state !== 'standby') return 'later';
      if (n > ledger.usage().records) return 'absent';
      const hash = await usage()?.hashOf(n);
      return hash === null ? 'deleted' : (hash ?? 'later');
    };
    return Promise.all(numbers.map(markOfInstance));
  }

  /** Returns false if the peer can't tell yet. */
  async #findFork(comparison: Comparison, theirs: RecordQuestions): Promise<boolean> {
    for (;;) {
      const { search } = comparison;
      const numbers = nextNumbers(search);
      if (numbers.length === 0) return true;
      const marks = await theirs.marksOf(numbers);
      const compared = numbers.map(async (n, at) => ({ n, mine: await this.#markInFiles(n), theirs: marks[at]! }));
      comparison.search = narrowed(search, await Promise.all(compared));
      if (comparison.search === search) return false;
    }
  }

  /** Without a quorum, the files may be ahead of the ledger. */
  async #markInFiles(n: number): Promise<RecordMark> {
    const record = parseUsageLine((await this.#parts.usage()?.read(n))?.lines[0] ?? '');
    return record?.n === n ? record.hash : 'deleted';
  }
}

async function askConsumptions(comparison: Comparison, theirs: RecordQuestions): Promise<void> {
  const { inAnswerMax, comparedMax } = consumptionLimits;
  while (!comparison.isFinished) {
    const known = comparison.consumptions;
    const more = await theirs.consumptionsOf({ from: comparison.search.low + 1, skip: known.length });
    comparison.consumptions = [...known, ...more];
    comparison.isFinished = more.length < inAnswerMax || comparison.consumptions.length >= comparedMax;
  }
}
