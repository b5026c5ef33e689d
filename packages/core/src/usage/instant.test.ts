import fc from 'fast-check';
import { expect, it } from 'vitest';
import { instant } from './instant.ts';

it('formats any time as Date does, whether or not it is close to the previous one', () => {
  const time = fc.oneof(fc.nat({ max: 200_000 }), fc.integer({ min: 0, max: 8_640_000_000_000_000 }));
  fc.assert(
    fc.property(time, fc.array(fc.nat({ max: 100_000 })), (ms, later) => {
      for (const at of [ms, ...later.map((by) => Math.min(ms + by, 8_640_000_000_000_000))])
        expect(instant(at)).toBe(new Date(at).toISOString());
    }),
  );
});
