import { expect, test } from 'vitest';
import { isDiskFull, troubleCodeOf, troubleText } from './trouble.ts';
import { causeSchema } from './values.ts';

test('a server without trouble has no code and no text', () => {
  for (const server of [{}, { trouble: null }])
    expect([troubleCodeOf(server), troubleText(server)]).toEqual([undefined, undefined]);
});

test('the cause decides, whatever the sentence says', () => {
  expect(troubleCodeOf({ trouble: 'Reworded.', troubleCause: { code: 'LOG_DAMAGED' } })).toBe('LOG_DAMAGED');
  expect(isDiskFull({ trouble: 'No space left', troubleCause: { code: 'OTHER' } })).toBe(false);
  const troubleCause = { code: 'DISK_FAILED', values: { reason: 'noSpace' } };
  expect(isDiskFull({ trouble: 'Reworded.', troubleCause })).toBe(true);
  expect(isDiskFull({ trouble: 'Reworded.', troubleCause: { ...troubleCause, code: 'LOG_DAMAGED' } })).toBe(false);
});

test.each(['FLOODED', 'constructor'])('the unknown code %s parses, and counts as OTHER', (code) => {
  const troubleCause = causeSchema.parse({ code, values: { depth: 3, room: 'cellar' } });
  expect(troubleCodeOf({ trouble: 'No space left', troubleCause })).toBe('OTHER');
});
