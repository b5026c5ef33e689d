import { appendFileSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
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

/** An office whose lock is tried once. */
function impatientAt(path: string) {
  let monotonicMs = 0;
  return { path, runtime: { ...runtime, monotonic: () => (monotonicMs += lockWaitMs) } };
}

function abandon(locks: string): void {
  const then = new Date(runtime.now() - lockAbandonedMs - 5000);
  for (const name of readdirSync(locks)) utimesSync(`${locks}/${name}`, then, then);
}

it('never takes the lock from a slow holder, and names it', async () => {
  await using sample = await SampleOffice.make();
  const office = impatientAt(sample.directory.path);
  const slow = await acquireLock(office);
  abandon(sample.directory.at('.lic/locks'));
  await expect(acquireLock(office)).rejects.toThrow(`locked by process ${process.pid} on ${hostname()}`);
  slow.assertHeld();
  await slow.release();
  await (await acquireLock(office)).release();
});

it.for(['office.lock', 'locks'])('a holder records nothing once .lic/%s was removed', async (name) => {
  await using sample = await SampleOffice.make();
  const lock = await acquireLock(impatientAt(sample.directory.path));
  rmSync(sample.directory.at(`.lic/${name}`), { recursive: true });
  expect(() => lock.assertHeld()).toThrow('lost its lock');
  await lock.release();
});

it.for(['elsewhere.1.0', 'elsewhere.1.0.unknown.kernel'])(
  "waits for another machine's lock file %s until it is abandoned",
  async (name) => {
    await using sample = await SampleOffice.make();
    const office = impatientAt(sample.directory.path);
    const locks = sample.directory.at('.lic/locks');
    await (await acquireLock(office)).release();
    writeFileSync(`${locks}/${name}`, '');
    await expect(acquireLock(office)).rejects.toMatchObject({ code: 'OFFICE_BUSY' });
    abandon(locks);
    await (await acquireLock(office)).release();
  },
);

it('ignores the files of a dead holder whose process id belongs to another program now', async () => {
  await using sample = await SampleOffice.make();
  const office = impatientAt(sample.directory.path);
  const locks = sample.directory.at('.lic/locks');
  const lock = await acquireLock(office);
  const [name] = readdirSync(locks);
  await lock.release();
  writeFileSync(`${locks}/${name}`, '');
  await (await acquireLock(office)).release();

  const stop = await sample.office.directory.serve();
  const pidFile = readFileSync(sample.directory.at('.lic/service.pid'));
  await stop();
  writeFileSync(sample.directory.at('.lic/service.pid'), pidFile);
  expect(sample.office.directory.isServed()).toBe(false);
  await (await sample.office.directory.serve())();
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
