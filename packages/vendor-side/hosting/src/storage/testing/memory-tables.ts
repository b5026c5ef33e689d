import type { LogContents } from '../customer-log.ts';
import {
  type Confirmation,
  type ConfirmRequest,
  type CustomerChange,
  type CustomerMark,
  type CustomerRow,
  type DocumentKey,
  defaultHoldMs,
  type LoadedCustomer,
  type Operation,
  type ProcessFacts,
  runningMs,
  type SharedStore,
  type StoreEpoch,
  type Takeover,
} from '../shared/shared-store.ts';

/** Rows are replaced and never changed, so that a copy of the tables can share them. */
interface Customer extends CustomerMark {
  readonly owner: string | null;
  readonly takenAtMs: number;
  /** The time of the last takeover or release. */
  readonly movedAtMs: number;
  readonly contests: number;
  readonly isInUse: boolean;
  readonly holdMs: number;
  readonly record: Uint8Array | undefined;
  readonly contents: LogContents;
  readonly files: ReadonlyMap<string, Uint8Array>;
}

interface Process {
  readonly facts: ProcessFacts;
  readonly beat: number;
  readonly confirmedAtMs: number;
}

const noBytes = new Uint8Array(0);
const noData = {
  lastIndex: 0,
  record: undefined,
  contents: { snapshot: undefined, entries: [] },
  files: new Map<string, Uint8Array>(),
} satisfies Partial<Customer>;

/** The data of a {@link SharedStore} at one instant, and its statements. Each `nowMs` is the database's clock. */
export class MemoryTables {
  epoch: StoreEpoch;
  hasLostCommits = false;
  ledgerVersion = 0;
  #processes = new Map<string, Process>();
  #customers = new Map<string, Customer>();
  #documents = new Map<string | null, ReadonlyMap<string, Uint8Array>>();

  constructor(epoch: StoreEpoch) {
    this.epoch = epoch;
  }

  copy(): MemoryTables {
    const copy = new MemoryTables(this.epoch);
    copy.hasLostCommits = this.hasLostCommits;
    copy.ledgerVersion = this.ledgerVersion;
    copy.#processes = new Map(this.#processes);
    copy.#customers = new Map(this.#customers);
    copy.#documents = new Map(this.#documents);
    return copy;
  }

  /** What a confirming write reads. It does so when it begins, which may be long before its commit. */
  readConfirmation({ process, labels }: ConfirmRequest, nowMs: number): Omit<Confirmation, 'beat'> {
    const { epoch, hasLostCommits, ledgerVersion } = this;
    const others = [...this.#processes.values()]
      .map(({ facts, confirmedAtMs }) => ({ ...facts, silentMs: nowMs - confirmedAtMs }))
      .filter(({ id, silentMs }) => id !== process.id && silentMs < runningMs);
    const customers = this.#rowsOf(labels).map(markOf);
    return { state: { nowMs, epoch, hasLostCommits, ledgerVersion, others }, customers };
  }

  /** Writes the process's row, and returns its beat. */
  beat({ process, knownBeat }: ConfirmRequest, nowMs: number): number {
    const stored = this.#processes.get(process.id)?.beat ?? 0;
    const beat = stored < knownBeat ? stored : stored + 1;
    this.#processes.set(process.id, { facts: { ...process }, beat, confirmedAtMs: nowMs });
    return beat;
  }

  describe(labels: readonly string[], nowMs: number): CustomerRow[] {
    return this.#rowsOf(labels).map((row) => ({
      ...markOf(row),
      owner: row.owner,
      silentMs: this.#silentMs(row, nowMs),
      takenAgoMs: nowMs - row.takenAtMs,
      contests: row.contests,
      isInUse: row.isInUse,
      hasLog: row.record !== undefined,
    }));
  }

  take({ label, epoch, expectedTerm, token, owner, contests }: Takeover, nowMs: number): boolean {
    const row = this.#customers.get(label) ?? { ...noData, label, term: 0, holdMs: defaultHoldMs };
    if (!this.#isIn(epoch) || row.term !== expectedTerm) return false;
    const taken = { term: row.term + 1, token, owner, contests, takenAtMs: nowMs, movedAtMs: nowMs, isInUse: true };
    this.#customers.set(label, { ...row, ...taken });
    return true;
  }

  load(labels: readonly string[]): LoadedCustomer[] {
    return this.#rowsOf(labels).map((row) => ({
      ...markOf(row),
      record: row.record,
      contents: row.contents,
      documents: new Map(this.#documents.get(row.label)),
      files: new Map([...row.files].map(([name, bytes]) => [name, bytes.length])),
    }));
  }

  tokenOf(label: string): string | null {
    return this.#customers.get(label)?.token ?? null;
  }

  write({ label, epoch, token, holdMs, operation }: CustomerChange, nowMs: number): boolean {
    const row = this.#customers.get(label);
    if (!this.#isIn(epoch) || row?.token !== token) return false;
    if (operation.kind === 'append' && operation.entries[0]?.index !== row.lastIndex + 1) return false;
    if (operation.kind === 'writeDocument') this.#setDocument({ label, name: operation.name }, operation.contents);
    if (operation.kind === 'erase') this.#documents.delete(label);
    this.#customers.set(label, { ...row, holdMs: holdMs ?? row.holdMs, ...changesOf(row, operation, nowMs) });
    return true;
  }

  orphans({ holdMsMax, countMax }: Parameters<SharedStore['orphans']>[0], nowMs: number): string[] {
    return [...this.#customers.values()]
      .filter((row) => row.isInUse && row.holdMs <= holdMsMax && this.#silentMs(row, nowMs) > row.holdMs)
      .slice(0, countMax)
      .map(({ label }) => label);
  }

  filesOf(label: string): ReadonlyMap<string, Uint8Array> {
    return this.#customers.get(label)?.files ?? noData.files;
  }

  pruneFiles(label: string, names: readonly string[], epoch: StoreEpoch): number {
    const row = this.#customers.get(label);
    if (!this.#isIn(epoch) || row?.token !== null) return 0;
    const files = new Map([...row.files].filter(([name]) => !names.includes(name)));
    this.#customers.set(label, { ...row, files });
    return row.files.size - files.size;
  }

  readDocument({ label, name }: DocumentKey): Uint8Array | undefined {
    return this.#documents.get(label)?.get(name);
  }

  swapDocument(key: DocumentKey, expected: Uint8Array | undefined, contents: Uint8Array | undefined): boolean {
    const stored = this.readDocument(key);
    const isExpected = stored && expected ? Buffer.compare(stored, expected) === 0 : stored === expected;
    if (isExpected) this.#setDocument(key, contents);
    return isExpected;
  }

  labels(): string[] {
    const labels = new Set<string>();
    for (const { label, record } of this.#customers.values()) if (record !== undefined) labels.add(label);
    for (const [label, documents] of this.#documents) if (label !== null && documents.size > 0) labels.add(label);
    return [...labels].sort();
  }

  #isIn(epoch: StoreEpoch): boolean {
    return epoch === this.epoch && !this.hasLostCommits;
  }

  #rowsOf(labels: readonly string[]): Customer[] {
    return labels.flatMap((label) => this.#customers.get(label) ?? []);
  }

  #silentMs({ owner, movedAtMs }: Customer, nowMs: number): number {
    const process = owner === null ? undefined : this.#processes.get(owner);
    return nowMs - Math.max(movedAtMs, process?.confirmedAtMs ?? movedAtMs);
  }

  #setDocument({ label, name }: DocumentKey, contents: Uint8Array | undefined): void {
    this.#documents.set(label, withFile(this.#documents.get(label), name, contents));
  }
}

function markOf({ label, term, token, lastIndex }: Customer): CustomerMark {
  return { label, term, token, lastIndex };
}

function changesOf(row: Customer, operation: Operation, nowMs: number): Partial<Customer> {
  const { contents, files } = row;
  switch (operation.kind) {
    case 'found':
      return { record: row.record ?? operation.record };
    case 'append': {
      const entries = [...contents.entries, ...operation.entries];
      return { contents: { ...contents, entries }, lastIndex: row.lastIndex + operation.entries.length };
    }
    case 'compact': {
      const { snapshot } = operation;
      return { contents: { snapshot, entries: contents.entries.filter(({ index }) => index > snapshot.index) } };
    }
    case 'cutLog': {
      const { lastIndex } = operation;
      const entries = [...contents.entries.filter(({ index }) => index <= lastIndex), ...operation.entries];
      return { contents: { ...contents, entries }, lastIndex: lastIndex + operation.entries.length };
    }
    case 'writeDocument':
      return {};
    case 'createFile':
      return { files: withFile(files, operation.name, noBytes) };
    case 'appendFile':
      return {
        files: withFile(files, operation.name, Buffer.concat([files.get(operation.name) ?? noBytes, operation.bytes])),
      };
    case 'renameFile': {
      const moved = files.get(operation.from);
      return moved ? { files: withFile(withFile(files, operation.from, undefined), operation.to, moved) } : {};
    }
    case 'removeFile':
      return { files: withFile(files, operation.name, undefined) };
    case 'erase':
      return noData;
    case 'release':
      return { token: null, owner: null, movedAtMs: nowMs, isInUse: operation.isInUse };
  }
}

/** Returns a copy in which `name` has these contents, or is removed. */
function withFile(
  files: ReadonlyMap<string, Uint8Array> | undefined,
  name: string,
  contents: Uint8Array | undefined,
): ReadonlyMap<string, Uint8Array> {
  const copy = new Map(files);
  if (contents === undefined) copy.delete(name);
  else copy.set(name, new Uint8Array(contents));
  return copy;
}
