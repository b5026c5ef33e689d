import fc from 'fast-check';
import { expect, it } from 'vitest';
import { createLedger } from '../create-ledger.ts';
import type { Ledger } from '../ledger.ts';
import { eventArbitrary, RandomRun } from '../testing/random-run.ts';

/** For a longer search: `LIC_MODEL_RUNS=2000`. */
const numRuns = Number(process.env.LIC_MODEL_RUNS ?? 15);

const timeEvents = fc
  .tuple(eventArbitrary, fc.constantFrom('clock' as const, 'resetTime' as const))
  .map(([event, what]) => ({ ...event, what }));
const events = fc.oneof({ weight: 4, arbitrary: eventArbitrary }, { weight: 1, arbitrary: timeEvents });

const viewsOf = (ledger: Ledger) => [ledger.hash(), ledger.summary(), ledger.nextDeadlineMs(), ledger.pools()];

it('a ledger that is restored among steps and resets goes on as the original does', {
  tags: 'slow',
  timeout: 30_000 + 1000 * numRuns,
}, async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(events, { maxLength: 120, size: 'max' }), async (sequence) => {
      const random = new RandomRun();
      const { ledger, log } = random.fixture;
      const twin = createLedger({ verifyLicense: () => undefined });
      await twin.restore(ledger.snapshot());
      for (const event of sequence) {
        const [applied, before] = [log.length, ledger.summary()];
        random.apply(event);
        for (const bytes of log.slice(applied)) twin.apply(0, bytes);
        expect(viewsOf(twin)).toEqual(viewsOf(ledger));
        const { licenseTimeMs, timeSteps } = ledger.summary();
        if (licenseTimeMs < before.licenseTimeMs) {
          expect(timeSteps.resets).toBe(before.timeSteps.resets + 1);
          expect(licenseTimeMs).toBeGreaterThanOrEqual(before.timeSteps.resetFloorMs!);
        }
        for (const { sinceMs } of ledger.grants()) expect(sinceMs).toBeLessThanOrEqual(licenseTimeMs);
        if (event.pick % 4 === 0) await twin.restore(ledger.snapshot());
      }
    }),
    { numRuns },
  );
});
