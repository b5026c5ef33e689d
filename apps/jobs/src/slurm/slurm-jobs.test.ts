import fc from 'fast-check';
import { expect, it } from 'vitest';
import { firstNode } from './slurm-jobs.ts';

it('finds the first node of any list', () => {
  const part = fc.record({
    text: fc.constantFrom('n', 'rack-', 'gpu.a'),
    first: fc.constantFrom('1', '007'),
    more: fc.constantFrom('', '-120', ',130', '-120,130-140'),
  });
  const property = fc.property(fc.array(fc.array(part, { minLength: 1 }), { minLength: 1 }), (names) => {
    const list = names.map((parts) =>
      parts.map(({ text, first, more }) => text + (more ? `[${first}${more}]` : first)).join(''),
    );
    expect(firstNode(list.join())).toBe(names[0]!.map(({ text, first }) => text + first).join(''));
  });
  fc.assert(property, { seed: 1 });
});
