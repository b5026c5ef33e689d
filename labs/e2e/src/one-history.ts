import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { UsageLine } from '@lic/core';
import { runLic } from '@lic/support/run-lic';
import { serverNames, type TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect } from 'vitest';

/** The files of one server's record, by name. */
async function filesOf(triad: TriadUnderTest, name: string): Promise<Readonly<Record<string, string>>> {
  const directory = join(triad.triadPath, name, 'data', 'usage');
  const files = (await readdir(directory)).filter((file) => file.endsWith('.jsonl')).sort();
  return Object.fromEntries(
    await Promise.all(files.map(async (file) => [file, await readFile(join(directory, file), 'utf8')])),
  );
}

/** Waits until all servers have the same record, with every grant's end. */
async function sameOnAll(triad: TriadUnderTest): Promise<readonly UsageLine[]> {
  return until(
    'one record on all servers',
    async () => {
      const [first, ...others] = await Promise.all(serverNames.map((name) => filesOf(triad, name)));
      const text = Object.values(first!).join('');
      if (others.some((files) => JSON.stringify(files) !== JSON.stringify(first)) || text === '') return undefined;
      const lines = text
        .split('\n')
        .slice(0, -1)
        .map((line) => JSON.parse(line) as UsageLine);
      const isOver = grantsOf(lines, 'granted').length === grantsOf(lines, 'ended').length;
      return isOver ? lines : undefined;
    },
    { boundMs: 60_000 },
  );
}

function grantsOf(lines: readonly UsageLine[], kind: 'granted' | 'ended'): readonly string[] {
  return lines.flatMap((line) => (line.kind === kind ? line.grant : [])).sort();
}

/** All servers have the same usage record, `lic report verify` accepts it, and every grant began and ended once. */
export async function expectOneHistory(triad: TriadUnderTest): Promise<void> {
  const lines = await sameOnAll(triad);
  const directory = join(triad.triadPath, 'primary', 'data', 'usage');
  const { code, stdout } = await runLic(['report', 'verify', directory, '--vendor-key', triad.vendorKey, '--json']);
  expect(JSON.parse(stdout)).toMatchObject({ holds: true, records: lines.length, first: { record: 1 } });
  expect(code).toBe(0);
  const granted = grantsOf(lines, 'granted');
  expect(new Set(granted).size).toBe(granted.length);
  expect(grantsOf(lines, 'ended')).toEqual(granted);
}
