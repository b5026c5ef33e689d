import { expect, it } from 'vitest';
import { announcedSwitches, switchingText } from './server-switch.ts';

const moving = { event: 'moving', reason: 'maintenance' } as const;
const reconnecting = { event: 'reconnecting' } as const;

it('names the next server if it is known', () => {
  expect(switchingText({ ...moving, to: 'secondary-2' })).toBe('switching to secondary-2 (maintenance)');
  expect(switchingText(moving)).toBe('switching to another server (maintenance)');
});

it('tells the disconnect of a planned switch from a lost connection', () => {
  let nowMs = 0;
  const isAnnounced = announcedSwitches({ now: () => nowMs });
  const events = [reconnecting, moving, reconnecting, { event: 'resumed' }, reconnecting, moving] as const;
  expect(events.map(isAnnounced)).toEqual([false, false, true, false, false, false]);
  // The last switch did not take place.
  nowMs += 60_000;
  expect(isAnnounced(reconnecting)).toBe(false);
});
