import { expect, test } from 'vitest';
import { tryFault } from './sweep.mjs';
import { noAnswer, type Reply, type Request } from './worker.mjs';

const request = { file: 'src/sum.test.ts', tests: { adds: 5 }, fault: 7 };

/** A worker whose runs with and without the fault end with these failures in turn, and then pass. */
function workerWith(faulty: readonly string[], correct: readonly string[]) {
  const left = { faulty: [...faulty], correct: [...correct] };
  const run = ({ fault }: Request): Promise<Reply> => {
    const failure = left[fault === request.fault ? 'faulty' : 'correct'].shift();
    return Promise.resolve({ tests: [], reached: [], ...(failure !== undefined && { failure }) });
  };
  return { run, stop: () => Promise.resolve(undefined) };
}

test.for([
  ['pass', 'survived', [], []],
  ['fail only with it', 'caught', ['wrong', 'wrong'], []],
  ['hang only with it', 'timed out', [noAnswer, noAnswer], []],
  ['fail only once', 'unconfirmed', ['wrong'], []],
  ['hang only once', 'unconfirmed', [noAnswer], []],
  ['also fail without it', 'unconfirmed', ['wrong', 'wrong'], ['wrong']],
  ['also hang without it', 'unconfirmed', [noAnswer, noAnswer], [noAnswer]],
] as const)('a fault whose tests %s is reported as "%s"', async ([, verdict, faulty, correct]) => {
  expect(await tryFault(workerWith(faulty, correct), request, false)).toBe(verdict);
});

test('a failure in a new process counts only if the tests pass there without the fault', async () => {
  expect(await tryFault(workerWith(['wrong'], []), request, true)).toBe('caught');
  await expect(tryFault(workerWith(['wrong'], ['flaky']), request, true)).rejects.toThrow('without a fault: flaky');
});
