import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { mutantsOf, withSwitches } from './mutants.mjs';
import { changedLines } from './mutate.mjs';

/** The program's result without a fault, and then with each fault. */
async function resultsOf(body: string) {
  const text = `async function program() { ${body} }`;
  const mutants = mutantsOf(text).map((mutant, id) => ({ ...mutant, id }));
  const resultWith = (fault?: number) => {
    const chooseValue = (id: number, correct: unknown, faulty: unknown) => (id === fault ? faulty : correct);
    return runInNewContext(`${withSwitches(text, mutants)}; program()`, { chooseValue, setImmediate }).catch(String);
  };
  const faults = mutants.map(
    async ({ original, replacement, id }) => `${original} → ${replacement}: ${await resultWith(id)}`,
  );
  return [await resultWith(), ...(await Promise.all(faults))];
}

test.for([
  ['let n = 5; n += 2; return n;', [7, 'n += 2 → void 0: 5', '2 → -(2): 3']],
  ['if (1 < 1) return 1; return 2;', [2, '1 < 1 → true: 1', '1 < 1 → false: 2', '1 < 1 → 1 <= 1: 1']],
  ['if (1 === 1) return 1; return 2;', [1, '1 === 1 → true: 1', '1 === 1 → false: 2']],
  ['return 0 ? 1 : 2;', [2, '0 → true: 1', '0 → false: 2']],
  ['return 0 && 2;', [0, '0 → true: 2', '2 → true: 0']],
  ['return 0 && {};', [0, '0 → true: [object Object]']],
  ['return 1 || 2;', [1, '1 → false: 2', '2 → false: 1']],
  ['return 5 - 1 - 1;', [3, '5 - 1 - 1 → 5 - 1 + 1: 5', '5 - 1 → 5 + 1: 5']],
  ['return Math.min(1, 2);', [1, 'Math.min → Math.max: 2']],
  ['return true;', [true, 'true → false: false']],
  [
    'let n = 0; const sync = () => new Promise(setImmediate).then(() => n++); await sync(); return n;',
    [1, 'await sync() → void 0: 0', 'await sync() → sync(): 0'],
  ],
  [
    'try { return await Promise.reject(1); } catch { return 2; }',
    [2, 'await Promise.reject(1) → Promise.reject(1): 1'],
  ],
] as const)('each fault of %s can be switched on', async ([body, expected]) => {
  expect(await resultsOf(body)).toEqual(expected);
});

test.for([
  'type A = true;',
  'this.#logger.warn("text", { isNew: true });',
  'class A extends B { constructor() { super(); } }',
])('%s has no fault', (text) => {
  expect(mutantsOf(text)).toEqual([]);
});

test('a rewritten file also works in a process that a test starts', () => {
  const text = 'const sum = 1 + 2; const result = [sum < 3, Math.max(sum, 4)];';
  const mutants = mutantsOf(text).map((mutant, id) => ({ ...mutant, id }));
  expect(runInNewContext(`${withSwitches(text, mutants)}; result.join()`)).toBe('false,4');
});

test('a diff changes the lines that it adds', () => {
  const diff = ['@@ -1 +1 @@', '-a', '+b', '@@ -5,2 +4,0 @@ function', '@@ -9,0 +8,2 @@', '+@@ -1 +20 @@', '+d'];
  expect([...changedLines(diff.join('\n'))]).toEqual([1, 8, 9]);
});
