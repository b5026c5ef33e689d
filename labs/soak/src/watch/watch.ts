import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { watchDisk } from '@lic/bench/scale/disk-usage';
import type { ClientHosts } from '@lic/fault-lab/clients/client-processes';
import type { TallyLine } from '@lic/fault-lab/clients/tally';
import { sharedMs } from '@lic/support/process-usage';
import { serverNames, type TriadUnderTest } from '@lic/support/triad-under-test';
import type { SoakLine } from '../soak-record.ts';
import { LedgerWatch } from './ledger-watch.ts';
import { watchProcess } from './process-watch.ts';

/** The sampling interval. */
const everyMs = 10_000;

/** Dependencies of a {@link Watch}. */
export interface WatchParts {
  readonly triad: TriadUnderTest;
  readonly clientHosts: ClientHosts;
  /** The directory in which processes record their heap size. */
  readonly directory: string;
  readonly write: (line: SoakLine) => void;
  /** On the clock of the clients' notes. */
  readonly startedMs: number;
}

/** Samples processes, disks and the ledger from outside while a soak runs, and passes on the clients' totals. */
export class Watch {
  readonly #parts: WatchParts;
  readonly #ledger = new LedgerWatch();
  /** Keyed by notes file: the number of lines that were passed on. */
  readonly #read = new Map<string, number>();
  #timer: NodeJS.Timeout | undefined;

  constructor(parts: WatchParts) {
    this.#parts = parts;
  }

  start(): void {
    this.#timer = setInterval(() => void this.sample(), everyMs);
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  async sample(): Promise<void> {
    const { triad, clientHosts, directory, write, startedMs } = this.#parts;
    const servers = serverNames.map((name) => {
      const facts = triad.isUp(name) ? watchProcess(triad.pidOf(name), directory) : undefined;
      return [name, { ...facts, ...watchDisk(triad.dataOf(name)) }] as const;
    });
    const others = clientHosts.names.flatMap((name) => {
      const facts = watchProcess(clientHosts.pidOf(name), directory);
      return facts === undefined ? [] : [[name, facts] as const];
    });
    const ledger = await this.#ledger.look(join(triad.dataOf(serverNames[0]), 'log'));
    const atMs = sharedMs() - startedMs;
    write({
      atMs,
      kind: 'sample',
      servers: Object.fromEntries(servers),
      desks: Object.fromEntries(others),
      ledger,
      load: loadavg()[0] ?? 0,
    });
    for (const desk of clientHosts.names) this.#passOn(desk, clientHosts.fileOf(desk));
  }

  #passOn(desk: string, file: string): void {
    const lines = linesOf(file);
    for (const line of lines.slice(this.#read.get(file) ?? 0)) {
      const { atMs, ...tally } = JSON.parse(line) as TallyLine;
      this.#parts.write({ ...tally, atMs: atMs - this.#parts.startedMs, kind: 'tally', desk });
    }
    this.#read.set(file, lines.length);
  }
}

/** The complete lines of a file. */
function linesOf(file: string): readonly string[] {
  try {
    return readFileSync(file, 'utf8').split('\n').slice(0, -1);
  } catch {
    // The client process has not written a line yet.
    return [];
  }
}
