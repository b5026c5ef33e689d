import { randomInt } from 'node:crypto';
import { expect, it } from 'vitest';
import { search } from './testing/history.ts';

it('ends 1 000 fresh histories with one granting triad that can pull', async () => {
  const first = randomInt(2 ** 31);
  const findings = await search(Array.from({ length: 1_000 }, (_, at) => first + at));
  expect(findings.slice(0, 3)).toEqual([]);
}, 900_000);
