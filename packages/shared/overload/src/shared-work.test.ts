import { expect, it } from 'vitest';
import { SharedWork } from './shared-work.ts';
import { TestClock } from './test-clock.test.fixture.ts';

/** Work that takes 10 ms, at most every 100 ms. Each run returns its start time. */
function setUp() {
  const clock = new TestClock();
  const begunMs: number[] = [];
  const work = new SharedWork(clock, 100, async () => {
    const nowMs = clock.nowMs;
    begunMs.push(nowMs);
    await new Promise<void>((resolve) => void clock.setTimer(10, resolve));
    if (begunMs.length === 2) throw new Error('the second fails');
    return nowMs;
  });
  return { clock, work, begunMs };
}

it('each caller gets a run that began after its call, and runs are rate-limited', { tags: 'slow' }, async () => {
  const { clock, work, begunMs } = setUp();
  const wrong: string[] = [];
  for (let ms = 0; ms < 1_000; ms++) {
    clock.setTimer(ms, () => {
      for (let i = 0; i < 60; i++) {
        work.next().then(
          (began) => void (began < ms && wrong.push(`asked at ${ms}, begun at ${began}`)),
          () => {},
        );
      }
    });
  }
  await clock.run(2_000);
  expect(wrong).toEqual([]);
  expect(begunMs.length).toBeLessThanOrEqual(11);
  expect(begunMs.length).toBeGreaterThanOrEqual(10);
});

it('a single caller does not wait', async () => {
  const { clock, work, begunMs } = setUp();
  void work.next();
  expect(begunMs).toHaveLength(1);
  await clock.run(100);
  work.next().catch(() => {});
  expect(begunMs).toHaveLength(2);
});
