import type { Ledger } from '@lic/core';
import { parseUsageLine } from '@lic/core/internal';
import type { ConsensusTiming, PeerId, Runtime } from '@lic/interfaces';
import type { ServerState } from '@lic/protocol';
import { sleep } from '@lic/runtime/internal/async';
import { type ConsumptionMark, consumptionLimits, firstConsumptions } from './first-consumptions.ts';
import { beginSearch, type ForkSearch, narrowed, nextNumbers } from './fork-search.ts';
import { answerRequests, type ReadRecords, type RequestsAnswer, type RequestsQuestion } from './recorded-requests.ts';
import type { ConsumptionsQuestion, RecordExchange, RecordMark, RecordQuestions } from './rival-exchange.ts';

/** A usage record, of which `first` to `records` can be read. */
export interface ReadableRecord {
  readonly first: number;
  readonly records: number;
  readonly read: ReadRecords;
}

/** This server's usage files. */
interface ComparedFiles {
  readonly read: ReadRecords;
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

/** What another instance has counted since the two parted. */
export interface CountedUnits extends Pick<RequestsAnswer, 'units'> {
  /** Whether it has consumptions without a request id, or may have. */
  lacksIds: boolean;
  /** Its first consumptions, if either side lacks ids. */
  marks: readonly ConsumptionMark[];
  isComplete: boolean;
}

interface Inquiry {
  readonly peer: PeerId;
  /** Goes on where the last meeting has ended. Returns whether nothing is left to ask. */
  readonly ask: (theirs: RecordQuestions) => Promise<boolean>;
}

/** The longest time for each part of a comparison, ms. It includes the wait for the next dial. */
const inquiryMsMax = 4_000;

/** Compares this server's usage record with that of another instance, in their meetings. No names are exchanged. */
export class RecordComparisons implements RecordExchange {
  readonly #parts: RecordComparisonsParts;
  readonly #running = new Set<Inquiry>();

  constructor(parts: RecordComparisonsParts) {
    this.#parts = parts;
  }

  /** Where the two records part; undefined if the peer has not answered in time. */
  async findFork(peer: PeerId, own: ReadableRecord): Promise<ForkSearch | undefined> {
    let search = beginSearch(own);
    await this.#inquire(peer, async (theirs) => {
      for (let numbers = nextNumbers(search); numbers.length > 0; numbers = nextNumbers(search)) {
        const before = search;
        const marks = await theirs.marksOf(numbers);
        const compared = numbers.map(async (n, at) => ({ n, mine: await markIn(own, n), theirs: marks[at]! }));
        search = narrowed(before, await Promise.all(compared));
        if (search === before) return false;
      }
      return true;
    });
    return nextNumbers(search).length === 0 ? search : undefined;
  }

  /** @param question `lacksIds`: whether this server has consumptions without a request id. */
  async unitsAt(peer: PeerId, question: RequestsQuestion & { readonly lacksIds: boolean }): Promise<CountedUnits> {
    const { from, untilMs, lacksIds } = question;
    const counted: CountedUnits = { units: [], lacksIds: false, marks: [], isComplete: false };
    let next: number | null = from;
    await this.#inquire(peer, async (theirs) => {
      while (next !== null) {
        const asked: number = next;
        const answer = await theirs.requestsOf({ from: asked, untilMs });
        // The peer can't read that record, or a second meeting has been faster.
        if (answer?.next === asked || next !== asked) return false;
        counted.units.push(...(answer?.units ?? []));
        counted.lacksIds ||= answer === undefined || answer.withoutId > 0;
        next = answer?.next ?? null;
      }
      if (lacksIds || counted.lacksIds) counted.marks = await firstConsumptionsAt(theirs, from);
      counted.isComplete = true;
      return true;
    });
    return { ...counted, units: [...counted.units] };
  }

  async ask(peer: PeerId, theirs: RecordQuestions): Promise<void> {
    for (const inquiry of this.#running)
      if (inquiry.peer === peer && (await inquiry.ask(theirs))) this.#running.delete(inquiry);
  }

  async requestsOf(question: RequestsQuestion): Promise<RequestsAnswer | undefined> {
    const usage = this.#parts.usage();
    return usage && answerRequests((from) => usage.read(from), question);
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

  async #inquire(peer: PeerId, ask: Inquiry['ask']): Promise<void> {
    const { runtime, timing } = this.#parts;
    const inquiry = { peer, ask };
    const untilMs = runtime.monotonic() + inquiryMsMax;
    this.#running.add(inquiry);
    while (this.#running.has(inquiry) && runtime.monotonic() < untilMs) await sleep(runtime, timing.roundMs);
    this.#running.delete(inquiry);
  }
}

async function markIn({ read }: ReadableRecord, n: number): Promise<RecordMark> {
  const record = parseUsageLine((await read(n)).lines[0] ?? '');
  return record?.n === n ? record.hash : 'deleted';
}

async function firstConsumptionsAt(theirs: RecordQuestions, from: number): Promise<readonly ConsumptionMark[]> {
  const { inAnswerMax, comparedMax } = consumptionLimits;
  const marks: ConsumptionMark[] = [];
  for (;;) {
    const more = await theirs.consumptionsOf({ from, skip: marks.length });
    marks.push(...more);
    if (more.length < inAnswerMax || marks.length >= comparedMax) return marks;
  }
}
