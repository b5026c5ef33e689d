import { expect, it } from 'vitest';
import { RequestsInFlight } from './requests-in-flight.ts';

it('has a session until the last of its overlapping requests has ended', () => {
  const inFlight = new RequestsInFlight();
  const seen = (['began', 'began', 'ended', 'began', 'ended', 'ended'] as const).map((step) => {
    inFlight[step]('session');
    return inFlight.has('session');
  });
  expect(seen).toEqual([true, true, true, true, true, false]);
});
