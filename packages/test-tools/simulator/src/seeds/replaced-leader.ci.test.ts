import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parseSchedule } from '../simulation/schedule.ts';
import { runSchedule } from './seeds.ts';

// In a file, so that changes of the generators don't change the scenario. The exchange needs a moment without a write.
const schedule = parseSchedule(readFileSync(new URL('replaced-leader.json', import.meta.url), 'utf8'));

it('accepts that a lease of one second expires when a replacement kills the leader', async () => {
  const { violation, trace, faults, actions, rarePaths } = await runSchedule(schedule, { traceLines: 60 });
  expect(violation, trace.join('\n')).toBeUndefined();
  expect(faults).toEqual({});
  expect(actions['exchange']).toBe(1);
  expect(rarePaths['lostThenResumed']).toBeGreaterThan(0);
});
