import { expect, it } from 'vitest';
import { FairTurns } from './fair-turns.ts';
import type { Runtime } from './runtime.ts';

const shares = { allMax: 8, perKeyMax: 3, crowdedPerKeyMax: 1 };

function setUp() {
  const done: string[] = [];
  const setTimer: Runtime['setTimer'] = (_ms, callback) => {
    done.push('|');
    queueMicrotask(callback);
    return { cancel() {} };
  };
  return { done, turns: new FairTurns({ setTimer }, shares) };
}

it('each piece has its own turn, keys take turns, and a failure does not stop others', async () => {
  const { done, turns } = setUp();
  const failed = turns.run('a', () => Promise.reject(new Error('broken')));
  const others = ['a', 'a', 'a', 'b'].map((key) => turns.run(key, () => done.push(key)));
  await expect(failed).rejects.toThrow('broken');
  await Promise.all(others);
  expect(done.join('')).toBe('||a|b|a|a');
});

it('shares shrink once half of the places are taken, and come back afterwards', async () => {
  const { turns } = setUp();
  for (let round = 0; round < 2; round++) {
    const asked = [...'aaaabbcdefg'].map((key) => turns.admit(key, async () => key).catch(() => '-'));
    expect((await Promise.all(asked)).join('')).toBe('aaa-b-cdef-');
  }
});
