import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { rehearseFailover } from '@lic/server/src/daemon/rehearsal.ts';
import { expect, it } from 'vitest';
import { compare, InProcessTriad } from '../../../testing/in-process-triad.ts';

it('ends with a grant, and reaches no log, record or metric of a server in its process', { tags: 'slow' }, async () => {
  await using triad = await InProcessTriad.start([compare], {}, { isSingle: true });
  const observe = async () => {
    const entries = await readdir(triad.at(1, 'data'), { recursive: true, withFileTypes: true });
    const paths = entries
      .filter((entry) => entry.isFile() && !entry.name.endsWith('.tmp'))
      .map(({ parentPath, name }) => join(parentPath, name));
    const metrics = await (await fetch(`http://127.0.0.1:${triad.port(1) + 1}/metrics`)).text();
    return {
      isInFiles: (await Promise.all(paths.map((path) => readFile(path, 'latin1')))).join().includes('rehearsal'),
      counts: metrics.match(/^lic_(\w+_total|term)\b.*/gm),
      sessions: triad.server(1).inspect().ledger.summary().sessions,
      warnings: [...triad.warnings],
    };
  };
  const before = await observe();
  expect(before.counts).toContain('lic_failovers_total 0');
  expect(await rehearseFailover(() => true)).toBe(true);
  expect(await observe()).toEqual(before);
});

it('stops at the first event after which it is not wanted', { tags: 'slow' }, async () => {
  let asked = 0;
  expect(await rehearseFailover(() => ++asked < 10)).toBe(false);
  expect(asked).toBe(10);
});
