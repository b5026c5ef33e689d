import { errorCode } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { ReaderPool } from './reader-pool.ts';
import { type ReportLimits, reportLimits } from './report-limits.ts';
import { TestProcess } from './reports.test.fixture.ts';

function poolOf(limits: Partial<ReportLimits> = {}) {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('process');
  const processes: TestProcess[] = [];
  const start = (): TestProcess => {
    const started = new TestProcess();
    processes.push(started);
    return started;
  };
  const pool = new ReaderPool(runtime, start, { ...reportLimits, ...limits });
  const turns: string[] = [];
  /** Resolves with `done`, or with the code of the failure. */
  const report = (user: { name: string }, forMs = 100, signal = new AbortController().signal): Promise<string> =>
    pool
      .run(user, signal, (processOf) => {
        processOf();
        turns.push(user.name);
        return sleep(runtime, forMs);
      })
      .then(() => 'done', errorCode);
  return { world, pool, processes, turns, report };
}
const ann = { name: 'ann' };
const bob = { name: 'bob' };

it('serves a hundred customers with the same few processes, and ends those when they are idle', async () => {
  const { world, processes, report } = poolOf();
  const reports = Array.from({ length: 100 }, (_, at) => report({ name: `${at}` }));
  await world.run({ forMs: reportLimits.idleMs });
  expect(new Set(await Promise.all(reports))).toEqual(new Set(['done']));
  expect(processes.map(({ isOver }) => isOver)).toEqual(Array(reportLimits.processesMax).fill(false));

  await world.run({ forMs: reportLimits.idleMs });
  expect(processes.every(({ isOver }) => isOver)).toBe(true);
  void report(ann);
  await world.run({ forMs: 100 });
  expect(processes).toHaveLength(reportLimits.processesMax + 1);
});

it("lets a customer wait for one of another's reports, not for all", async () => {
  const { world, turns, report } = poolOf({ processesMax: 1 });
  for (const user of [ann, ann, ann, bob, bob]) void report(user);
  await world.run({ forMs: 1_000 });
  expect(turns).toEqual(['ann', 'bob', 'ann', 'bob', 'ann']);
});

it('refuses a customer who has too many reports, and one that waits too long, and serves another immediately', async () => {
  const { world, turns, report } = poolOf();
  const long = report(ann, reportLimits.waitMsMax + 1);
  const waiting = Array.from({ length: reportLimits.pendingMax - 1 }, () => report(ann));
  expect(await report(ann)).toBe('BUSY');
  void report(bob);
  await world.run({ forMs: 1 });
  expect(turns).toEqual(['ann', 'bob']);

  await world.run({ forMs: 2 * reportLimits.waitMsMax });
  expect(await long).toBe('done');
  expect(new Set(await Promise.all(waiting))).toEqual(new Set(['BUSY']));
});

it("ends only the process of the customer who is interrupted, and drops that customer's other reports", async () => {
  const { world, pool, processes, turns, report } = poolOf();
  const closing = new AbortController();
  for (const _ of [1, 2]) void report(ann, 100, closing.signal);
  void report(bob);
  await world.run({ forMs: 50 });
  closing.abort();
  await world.run({ forMs: 1_000 });
  expect(turns).toEqual(['ann', 'bob']);
  expect(processes.map(({ isOver }) => isOver)).toEqual([true, false]);
  await pool.close();
  expect(processes.map(({ isOver }) => isOver)).toEqual([true, true]);
});
