import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { changedLines, mutantsOf, withEdit, withProbes } from './mutants.mjs';

const mutated = (text: string) => mutantsOf(text).map((mutant) => withEdit(text, mutant));

test.for([
  ['await file.sync();', ['void 0;', 'void file.sync();']],
  ['async () => { return await read(); };', ['void 0;', 'async () => { return read(); };']],
  ['count += 1;', ['void 0;', 'count -= 1;']],
  ['if (a < b) return;', ['if (true) return;', 'if (false) return;', 'if (a <= b) return;']],
  ['if (a === b) return;', ['if (true) return;', 'if (false) return;']],
  ['const a = b ? c : d;', ['const a = true ? c : d;', 'const a = false ? c : d;']],
  [
    'const a = Math.min(b, c) && true;',
    ['const a = Math.min(b, c) || true;', 'const a = Math.max(b, c) && true;', 'const a = Math.min(b, c) && false;'],
  ],
  ['type A = true; const a = toString();', []],
  ['this.#logger.warn("text", { isNew: true });', []],
  ['class A extends B { constructor() { super(); } }', []],
] as const)('the faults of %s', ([text, expected]) => {
  expect(mutated(text)).toEqual(expected);
});

test('probes report the lines that run, and change no result', () => {
  const text = `let sum = 0;
    for (const n of [1, 2]) if (n > 0 && n < 3) sum += Math.max(n, 2);
    else sum -= 1;
    const result = [sum + 1];`;
  const mutants = mutantsOf(text).map((mutant, id) => ({ ...mutant, id }));
  const reachedMutants = new Set();
  expect(runInNewContext(`${withProbes(text, mutants)} result[0]`, { reachedMutants })).toBe(5);
  expect(mutants.filter(({ id }) => !reachedMutants.has(id)).map(({ line }) => line)).toEqual([3, 3]);
});

test('a diff changes the lines that it adds', () => {
  const diff = ['@@ -1 +1 @@', '-a', '+b', '@@ -5,2 +4,0 @@ function', '@@ -9,0 +8,2 @@', '+@@ -1 +20 @@', '+d'];
  expect([...changedLines(diff.join('\n'))]).toEqual([1, 8, 9]);
});
