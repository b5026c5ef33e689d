import { readFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { scarceCases, scarceScoreOf, scarceTrial } from '../testing/scarce-pools.ts';
import { patterns, scoreOf, type Trial, trial } from '../testing/simulated-year.ts';

const page = readFileSync(new URL('README.md', import.meta.url), 'utf8');

function rowOf(target: number, demand: string, trials: readonly Trial[]): string {
  const { met, extra } = scoreOf(trials, target);
  return `| ${target}% | ${demand} | ${Math.round(met * trials.length)} of ${trials.length} | ${(100 * extra).toFixed(1)}% |`;
}

// Don't tune on these seeds.
it.each([99, 95])(
  'the advice for a target of %d percent does as well as documented',
  { timeout: 900_000 },
  async (target) => {
    const all: Trial[] = [];
    for (const pattern of patterns) {
      for (let seed = 0; seed < 100; seed++) {
        all.push(trial(pattern, `held out ${seed}`, target));
        // Lets the worker answer Vitest.
        await setImmediate();
      }
      expect.soft(page).toContain(rowOf(target, pattern, all.slice(-100)));
    }
    expect(page).toContain(rowOf(target, 'all', all));
  },
);

it.each(scarceCases)(
  'the advice for scarce pools does as well as documented: %s, %s',
  { timeout: 900_000 },
  async (workload, reaction) => {
    const trials: Trial[] = [];
    for (let seed = 0; seed < 20; seed++) {
      trials.push(scarceTrial(workload, reaction, `held out ${seed}`, 99));
      await setImmediate();
    }
    expect(page).toContain(`| ${[workload, reaction, ...scarceScoreOf(trials, 99)].join(' | ')} |`);
  },
);

it('a seed gives the same pools and the same advice again', () => {
  const play = (seed: string) => [trial('bursty', seed, 99), scarceTrial(...scarceCases[0]!, seed, 99)];
  const outcome = play('one');
  expect(play('one')).toEqual(outcome);
  expect(play('other')).not.toEqual(outcome);
});
