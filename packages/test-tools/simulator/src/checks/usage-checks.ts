import { checkUsage, type LedgerResult, type UsageLine } from '@lic/core';
import { readUsageFileName } from '@lic/core/internal';
import { vendorKeys } from '../cluster/cluster-license.ts';
import { type ClusterServer, usageDirectory } from '../cluster/cluster-server.ts';
import type { Fail } from './violation.ts';

/** After a reset of license time, the days in the names of files are out of order. */
const firstOf = (name: string): number => readUsageFileName(name)?.first ?? 0;

/** The files of a server's usage record, as its processes see them, by name and in the order of their records. */
export async function usageFilesOf(
  server: ClusterServer,
  isWanted = (name: string): boolean => readUsageFileName(name) !== undefined,
  directory = usageDirectory,
): Promise<ReadonlyMap<string, string>> {
  const fileSystem = server.disk.fileSystem();
  const files = new Map<string, string>();
  for (const name of (await fileSystem.list(directory)).sort().sort((a, b) => firstOf(a) - firstOf(b))) {
    if (!isWanted(name)) continue;
    const file = await fileSystem.open(`${directory}/${name}`, 'read');
    const bytes = new Uint8Array(await file.sizeBytes());
    await file.read(bytes, bytes.length, 0);
    await file.close();
    files.set(name, new TextDecoder().decode(bytes));
  }
  return files;
}

/**
 * Compares the usage record of each server with the log: the same lines on all servers, no gap, and each grant and its
 * end once.
 */
export class UsageChecks {
  readonly #fail: Fail;
  readonly #lines: string[] = [];
  /** Grants and ends that the record must have, by the log's events. */
  readonly #events: string[] = [];

  constructor(fail: Fail) {
    this.#fail = fail;
  }

  /** Called once for each entry of the log. */
  applied({ lines, events }: LedgerResult): void {
    for (const { line } of lines) this.#lines.push(`${line}\n`);
    if (this.#lines.length === 0) return;
    for (const event of events)
      if (event.kind === 'granted' || event.kind === 'ended') this.#events.push(`${event.kind} ${event.grant.id}`);
  }

  /** Whether the server has all of the record. */
  async isWhole(server: ClusterServer): Promise<boolean> {
    return [...(await usageFilesOf(server)).values()].join('') === this.#lines.join('');
  }

  /** Reports how the server's record differs from the log. */
  async tell(server: ClusterServer): Promise<void> {
    const found = [...(await usageFilesOf(server)).values()].join('').split('\n');
    const at = found.findIndex((line, index) => `${line}\n` !== this.#lines[index]);
    const what = `has ${found.length - 1} of ${this.#lines.length} records of usage`;
    this.#fail(
      'usage',
      `${server.name} ${what}; record ${at + 1} is "${found[at]}", and in the log ${this.#lines[at]}`,
    );
  }

  /** Checks the record as `lic report` does, and compares its grants and ends with those of the log. */
  async check(): Promise<void> {
    const texts = this.#lines.map((line) => line.slice(0, -1));
    if (texts.length === 0) return;
    const told: string[] = [];
    const visit = (line: UsageLine | undefined): void => {
      if (line?.kind === 'granted' || line?.kind === 'ended') told.push(`${line.kind} ${line.grant}`);
    };
    const { broken } = await checkUsage([{ source: 'log', line: 1, texts }], { vendorKey: vendorKeys, visit });
    if (broken !== null) this.#fail('usage', `record ${broken.record} does not hold: ${broken.message}`);
    if (told.join() !== this.#events.join()) this.#fail('usage', 'the usage record and the log have different grants');
  }
}
