import { appendFileSync, readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { runtime } from '@lic/runtime';
import { expect, it } from 'vitest';
import { lockAbandonedMs, lockWaitMs } from '../store/office-store.ts';
import { crashingDisk } from '../testing/crashing-disk.ts';
import { SampleOffice, vendorKey } from '../testing/sample-office.ts';
import { acquireLock } from './lock.ts';

it('a crash at any step, also of the clean-up after it, records all of a change or nothing', {
  tags: 'slow',
}, async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ studio: 1 });
  const disk = crashingDisk();
  const journalText = (): string => readFileSync(sample.journalPath(), 'utf8');
  const outcomes = new Set<string>();
  const addWithin = async (steps: number): Promise<boolean> => {
    disk.stepsLeft = steps;
    const isDone = await sample.issue({ add: { studio: 1 } }, { confirmed: true }).then(Boolean, () => false);
    disk.stepsLeft = Infinity;
    return isDone;
  };
  for (let steps = 0; !outcomes.has('done'); steps++)
    for (const cleanUpSteps of [0, 3]) {
      const before = journalText();
      const isDone = await addWithin(steps);
      outcomes.add(isDone ? 'done' : journalText() === before ? 'nothing' : 'recorded');
      await addWithin(cleanUpSteps);
      const files = (await sample.office.directory.journal()).customers.get('acme')?.licenses ?? [];
      expect(journalText().startsWith(before)).toBe(true);
      expect(readdirSync(sample.directory.at('licenses/acme'))).toEqual(files.map(({ ids }) => `${ids[0]}.lic`));
      expect(await sample.office.directory.readFile(files.at(-1)?.file ?? '')).toContain(`"count": ${files.length},`);
    }
  expect([...outcomes]).toEqual(['nothing', 'recorded', 'done']);
});

it('orders at the same time each start from the one before, and store no private key', async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ studio: 1 });
  await Promise.all([2, 4, 8].map((studio) => sample.issue({ add: { studio } })));
  expect(await sample.office.customers()).toMatchObject([{ products: [{ quantity: 15 }] }]);
  const files = readdirSync(sample.directory.path, { recursive: true, withFileTypes: true }).filter((one) =>
    one.isFile(),
  );
  const all = files.map(({ parentPath, name }) => readFileSync(`${parentPath}/${name}`, 'utf8')).join();
  expect(all).not.toContain(vendorKey.privateKeyPem.split('\n')[1]);
});

it('waits for the lock of another machine until it is abandoned, and its holder then records nothing', async () => {
  await using sample = await SampleOffice.make();
  const locks = sample.directory.at('.lic/locks');
  let monotonicMs = 0;
  const impatient = { ...runtime, monotonic: () => (monotonicMs += lockWaitMs) };
  const slow = await acquireLock(locks, runtime);
  writeFileSync(`${locks}/elsewhere.1.0`, '');
  for (const name of readdirSync(locks)) {
    await expect(acquireLock(locks, impatient)).rejects.toMatchObject({ code: 'OFFICE_BUSY' });
    const then = new Date(runtime.now() - lockAbandonedMs - 5000);
    utimesSync(`${locks}/${name}`, then, then);
  }
  await acquireLock(locks, impatient);
  expect(() => slow.assertHeld()).toThrow('lost its lock');
});

it('reads a journal as git leaves it, and names a damaged line', async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ studio: 1 });
  await sample.issue({ add: { studio: 1 } });
  const path = sample.journalPath();
  const lines = readFileSync(path, 'utf8').trim().split('\n');
  writeFileSync(path, [...lines, lines.at(-1)].join('\r\n'));
  expect((await sample.issue({ renew: '1y' })).entry.number).toBe(3);
  appendFileSync(path, '<<<<<<< HEAD\n');
  await expect(sample.office.customers()).rejects.toThrow(/Line 5 .* merge conflict/);
});
