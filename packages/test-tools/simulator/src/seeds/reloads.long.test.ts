import { expect, it } from 'vitest';
import { reloading } from '../planted/bugs/coverage-bugs.ts';
import { focusedSchedule } from '../planted/focus.ts';
import { runSchedule } from './seeds.ts';

// Generated schedules have few reloads. These have a dozen each, a third of them by another vendor key.
it.each([1, 2, 3, 4, 5, 6, 7, 8])(
  'no client refuses a rightful grant through reloads and key changes: seed %i',
  async (seed) => {
    const { violation, actions } = await runSchedule(focusedSchedule(seed, 8, reloading));
    expect(violation).toBeUndefined();
    expect(actions['reload']).toBeGreaterThan(1);
  },
);
