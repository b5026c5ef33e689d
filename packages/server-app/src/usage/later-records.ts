import type { UsageLine } from '@lic/core';
import { parseUsageLine, readUsageFileName } from '@lic/core/internal';
import { errorCode } from '@lic/interfaces';
import type { UsageOptions } from '../options/server-options.ts';
import { type ChainEnd, endAt, follows } from './hash-chain.ts';
import { linesOf, numberOf } from './record-file.ts';

type UsagePlace = Pick<UsageOptions, 'fileSystem' | 'folder'>;

/**
 * The records in the usage files that continue a chain, up to the first one that is damaged or missing. Nothing is
 * written, so a recorder may have the files open. Throws the file system's errors.
 */
export async function* recordsAfter(usage: UsagePlace, start: ChainEnd): AsyncGenerator<UsageLine> {
  let end = start;
  for (const name of await filesFrom(usage, start.records + 1)) {
    const file = await usage.fileSystem.open(`${usage.folder}/${name}`, 'read');
    try {
      for await (const { text } of linesOf(file, 0, await file.sizeBytes())) {
        if (!follows(text, end)) {
          if (numberOf(text) > end.records) return;
          continue;
        }
        end = endAt(text);
        const record = parseUsageLine(text);
        if (record !== undefined) yield record;
      }
    } finally {
      await file.close();
    }
  }
}

/** The names of the file with record `n` and of all later ones, in order. */
async function filesFrom({ fileSystem, folder }: UsagePlace, n: number): Promise<readonly string[]> {
  const names = await fileSystem.list(folder).catch((error: unknown): string[] => {
    if (errorCode(error) === 'ENOENT') return [];
    throw error;
  });
  const files = names
    .flatMap((name) => {
      const first = readUsageFileName(name)?.first;
      return first === undefined ? [] : [{ name, first }];
    })
    .sort((a, b) => a.first - b.first);
  const at = files.findLastIndex(({ first }) => first <= n);
  return files.slice(Math.max(0, at)).map(({ name }) => name);
}
