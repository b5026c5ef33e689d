// Reads the newest files of the usage record. It needs no summaries, so it writes none.
import { stat } from 'node:fs/promises';
import type { UsageLine } from '@lic/core';
import { parseUsageLine } from '@lic/core/internal';
import { filesOf } from '@lic/usage/internal';
import { linesOfPaths } from '@lic/usage/node';

/** About 200 000 records, which take a few seconds. */
const bytesMax = 64 * 2 ** 20;

/** The seats of a counted pool after a change. */
export interface PoolLevel {
  readonly atMs: number;
  readonly inUse: number;
  readonly seats: number;
}

export interface RecentUse {
  /** Everybody who has used a feature or asked for one, as spelled by the client. */
  readonly users: ReadonlySet<string>;
  /** The text of each policy that was applied. */
  readonly policies: ReadonlySet<string>;
  /** By {@link poolName}, the oldest first. */
  readonly poolLevels: ReadonlyMap<string, readonly PoolLevel[]>;
  /** False if older files were left out. */
  readonly isWhole: boolean;
}

export const poolName = (pool: { readonly feature: string; readonly version: string }): string =>
  `${pool.feature} ${pool.version}`;

/** Skips what can't be read: other checks report that, and a running server may delete an old file. */
export async function readRecentUse(directory: string): Promise<RecentUse> {
  const all = await filesOf(directory).catch(() => []);
  const files = await newestOf(all);
  const users = new Set<string>();
  const policies = new Set<string>();
  const poolLevels = new Map<string, PoolLevel[]>();
  for await (const record of recordsIn(files)) {
    if (record.kind === 'policy') policies.add(record.text);
    if ('user' in record && 'feature' in record && record.user !== undefined) users.add(record.user);
    if (!('grant' in record && 'seats' in record) || record.seats === null) continue;
    const name = poolName(record.takes ?? record);
    const levels = poolLevels.get(name) ?? [];
    levels.push({ atMs: Date.parse(record.at), inUse: record.inUse, seats: record.seats });
    poolLevels.set(name, levels);
  }
  // A record that sums up the denials of many users has this name.
  users.delete('*');
  return { users, policies, poolLevels, isWhole: files.length === all.length };
}

async function newestOf(files: readonly string[]): Promise<readonly string[]> {
  const newest: string[] = [];
  let bytes = 0;
  for (const file of files.toReversed()) {
    if (bytes >= bytesMax) break;
    newest.unshift(file);
    bytes += (await stat(file).catch(() => undefined))?.size ?? 0;
  }
  return newest;
}

async function* recordsIn(files: readonly string[]): AsyncGenerator<UsageLine> {
  for (const file of files) {
    try {
      for await (const { texts } of linesOfPaths([file])) yield* texts.flatMap((text) => parseUsageLine(text) ?? []);
    } catch {
      // The other files still count.
    }
  }
}
