import { silentLogger } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import { expect, it, vi } from 'vitest';
import type { HostedFigures } from '../hosting-protocol/hosting-pull.ts';
import { dateOf, dayAt } from '../input/calendar.ts';
import { SampleOffice } from '../testing/sample-office.ts';
import { FigureWriter, readSeatUse } from './seat-figures.ts';

const label = 'a'.repeat(20);

async function figuresOffice() {
  const sample = await SampleOffice.make();
  const { store } = sample.office;
  const nowMs = store.runtime.now();
  const warn = vi.fn();
  const newWriter = () => new FigureWriter(store, { ...silentLogger, warn });
  return {
    store,
    nowMs,
    warn,
    newWriter,
    /** Reports this many seats in use, `laterMs` from now. Without a writer, it is the report to another service. */
    report(inUse: number, laterMs: number, writer = newWriter()): Promise<void> {
      writer.offer(label, { atMs: nowMs + laterMs, features: [{ feature: 'design', licensed: 5, inUse, days: [] }] });
      return writer.idle();
    },
    inUse: async () => (await readSeatUse(store, label))?.features[0]?.inUse,
    [Symbol.asyncDispose]: () => sample[Symbol.asyncDispose](),
  };
}

it('sums up the last 30 days, also if the figures are older', async () => {
  await using office = await figuresOffice();
  const day = (ago: number, peak: number, denials: number) => ({
    day: dateOf(dayAt(office.nowMs) - ago),
    peak,
    denials,
  });
  const days = [day(30, 9, 100), day(29, 4, 2), day(10, 3, 1)];
  const atMs = office.nowMs - 10 * dayMs;
  const figures: HostedFigures = { atMs, features: [{ feature: 'design', licensed: 5, inUse: 0, days }] };
  const writer = office.newWriter();
  writer.offer(label, figures);
  await writer.idle();
  expect(await readSeatUse(office.store, label)).toEqual({
    at: new Date(atMs).toISOString(),
    features: [{ feature: 'design', licensed: 5, inUse: 0, peak: 4, denials: 3 }],
  });
});

it("leaves out the feature of a cancellation's file, but none that was sold", async () => {
  await using office = await figuresOffice();
  const writer = office.newWriter();
  const use = (feature: string, licensed: number, peak: number) => ({
    feature,
    licensed,
    inUse: 0,
    days: [{ day: dateOf(dayAt(office.nowMs)), peak, denials: 0 }],
  });
  const features = [use('cancelled', 0, 0), use('design', 0, 0), use('cancelled', 1, 0), use('cancelled', 0, 1)];
  writer.offer(label, { atMs: office.nowMs, features });
  await writer.idle();
  expect((await readSeatUse(office.store, label))?.features).toMatchObject([
    { feature: 'design' },
    { licensed: 1 },
    { peak: 1 },
  ]);
});

it('takes no lock for the same figures, and never stores older ones', async () => {
  await using office = await figuresOffice();
  const writer = office.newWriter();
  await office.report(2, 10, writer);
  const revise = vi.spyOn(office.store, 'reviseExpendable');
  await office.report(2, 30, writer);
  await office.report(3, 20, writer);
  await office.report(4, 5);
  expect(revise).not.toHaveBeenCalled();
  await Promise.all([office.report(5, 50), office.report(1, 40)]);
  expect(await office.inUse()).toBe(5);
});

it('replaces the figures of a clock that was far ahead', async () => {
  await using office = await figuresOffice();
  const writer = office.newWriter();
  await office.report(2, 365 * dayMs, writer);
  await office.report(3, 0, writer);
  expect(await office.inUse()).toBe(3);
});

it('logs a run of failures once, and stores the next report', async () => {
  await using office = await figuresOffice();
  const writer = office.newWriter();
  const revise = vi.spyOn(office.store, 'reviseExpendable').mockRejectedValue(new Error('The disk is full.'));
  await office.report(2, 1, writer);
  await office.report(2, 2, writer);
  expect(office.warn).toHaveBeenCalledOnce();
  revise.mockRestore();
  await office.report(2, 3, writer);
  expect(await office.inUse()).toBe(2);
});
