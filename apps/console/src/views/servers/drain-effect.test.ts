import { expect, it } from 'vitest';
import { drainText } from './drain-effect.ts';

const leader = { name: 'ash', state: 'in-control' } as const;
const lost = { name: 'cedar', state: 'unreachable' } as const;

it.each([
  [false, 'A standby will take over'],
  [true, 'ash will remain the leader'],
])('promises a new leader only if one can take over (the standby is drained: %s)', (drained, text) => {
  expect(drainText(leader, [leader, { name: 'birch', state: 'standby', drained }, lost])).toContain(text);
});

it('announces no change of leader when a standby is drained', () => {
  const standby = { name: 'birch', state: 'standby' } as const;
  expect(drainText(standby, [leader, standby, lost])).toMatch(/^birch will still vote/);
});
