import { expect, it } from 'vitest';
import { ByteReader } from '../snapshot/byte-reader.ts';
import { ByteWriter } from '../snapshot/byte-writer.ts';
import type { KnownRecords } from './field-stream.ts';
import { TimeSteps } from './time-steps.ts';

/** A final step of 100 ms after the serial 2, and a provisional one of 50 ms after the serial 5. */
function twoSteps(): TimeSteps {
  const steps = new TimeSteps();
  steps.all = [
    { fromMs: 1000, toMs: 1100, ranMs: 10, serial: 2, record: 1, provisionalUntilMs: undefined },
    { fromMs: 1120, toMs: 1170, ranMs: 30, serial: 5, record: 4, provisionalUntilMs: 9000 },
  ];
  return steps;
}

it('orders deadlines by their time without provisional steps, and then by their serial', () => {
  const { isDueEarlier } = twoSteps();
  const inOrder = [
    { untilMs: 2049, serial: 7 },
    { untilMs: 2000, serial: 5 },
    { untilMs: 2050, serial: 6 },
    { untilMs: 2001, serial: 1 },
  ];
  for (const [at, one] of inOrder.entries())
    expect(inOrder.filter((other) => isDueEarlier(other, one))).toEqual(inOrder.slice(0, at));
});

it.each([
  { resets: 0, recoveryShiftMs: 0 },
  { resets: 1, recoveryShiftMs: 70 },
])('is restored whole after $resets resets', (fields) => {
  const steps = Object.assign(twoSteps(), { ranMs: 40, metersFromMs: 900, ...fields });
  const [writer, reader, restored] = [new ByteWriter(256), new ByteReader({} as KnownRecords), new TimeSteps()];
  steps.stream(writer);
  // A block begins with its length.
  reader.open(writer.take().slice(4));
  restored.stream(reader);
  expect(restored).toMatchObject({ ranMs: 40, metersFromMs: 900, floorMs: 1030, ...fields });
  expect([restored.all, restored.provisional]).toEqual([steps.all, [steps.all[1]]]);
});

it.each([
  [0, [40, 0, 900, 0]],
  [1, [40, 1, 70, 900, 0]],
])('stores how far resets have moved a recovery only after the first one: %i', (resets, stored) => {
  const numbers: number[] = [];
  const uint = (value: number): number => {
    numbers.push(value);
    return value;
  };
  const steps = Object.assign(new TimeSteps(), { ranMs: 40, resets, recoveryShiftMs: 70, metersFromMs: 900 });
  steps.stream({ uint, text: String, name: String });
  expect(numbers).toEqual(stored);
});
