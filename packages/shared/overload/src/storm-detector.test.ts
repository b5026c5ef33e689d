import { expect, it } from 'vitest';
import { limits } from './limits.ts';
import { StormDetector } from './storm-detector.ts';

it('reports a storm while many clients reconnect, and its end once few do', () => {
  let nowMs = 0;
  const detector = new StormDetector({ monotonic: () => nowMs });
  for (let client = 1; client < limits.storm.clientsMin; client++) detector.reconnected();
  expect(detector.isStorm).toBe(false);
  nowMs += limits.storm.withinMs - 1;
  detector.reconnected();
  expect(detector.isStorm).toBe(true);
  nowMs += 1;
  expect(detector.isStorm).toBe(false);
});
