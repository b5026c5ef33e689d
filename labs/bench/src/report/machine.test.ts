import { readFileSync } from 'node:fs';
import { inRepository } from '@lic/support/repository';
import { expect, it } from 'vitest';
import { assertShippedNode } from './machine.ts';

it('publishes only figures of the Node that releases contain, and says how to get it', () => {
  const source = readFileSync(inRepository('tooling/ci/newest-node.mjs'), 'utf8');
  const major = Number(/newestNodeMajor = (\d+)/.exec(source)?.[1]);
  expect(() => assertShippedNode(`v${major}.1.0`)).not.toThrow();
  for (const other of [20, major + 1]) expect(() => assertShippedNode(`v${other}.1.0`)).toThrow('newest-node.mjs');
});
