import { appendFileSync, cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { JournalEntry } from '../journal/entries.ts';
import { crashingDisk } from '../testing/crashing-disk.ts';
import { machine, refusal, SampleOffice } from '../testing/sample-office.ts';
import { layoutLine } from './layout.ts';

const rootOf = ({ directory }: SampleOffice): string => readFileSync(directory.at('journal.jsonl'), 'utf8');

/** An office with one journal for two customers. */
async function unmigrated(): Promise<SampleOffice> {
  const sample = await SampleOffice.make({ isMigrated: false });
  await sample.first({ studio: 1 });
  await sample.first({ suite: 1 }, { customer: 'Bolt', requests: [await machine(4)] });
  await sample.issue({ add: { studio: 1 } });
  await sample.office.revoke({ customer: 'acme', licenses: ['acme-0001'] }, { confirmed: true });
  return sample;
}

async function copyOf({ directory }: SampleOffice): Promise<SampleOffice> {
  const copy = await SampleOffice.make({ isMigrated: false });
  cpSync(directory.path, copy.directory.path, { recursive: true });
  return copy;
}

const answersOf = ({ office }: SampleOffice) =>
  Promise.all([office.directory.journal(), office.customers(), office.customer('acme'), office.revoked()]);

it('a crash at any step changes no answer, and the next migration or order finishes', {
  timeout: 120_000,
}, async () => {
  const disk = crashingDisk();
  await using original = await unmigrated();
  expect(existsSync(original.directory.at('journals'))).toBe(false);
  const expected = await answersOf(original);
  const stride = process.env.LIC_LONG === '1' ? 1 : 3;
  let steps = 0;
  for (let isDone = false; !isDone; steps += stride) {
    await using sample = await copyOf(original);
    disk.stepsLeft = steps;
    isDone = await sample.office.migrate().catch(() => false);
    disk.stepsLeft = Infinity;
    // A released lic sees either all entries, or the line that it refuses.
    expect([rootOf(original), `${layoutLine}\n`]).toContain(rootOf(sample));
    // Git would commit this state without the staged files.
    await using clone = await copyOf(sample);
    rmSync(clone.directory.at('.lic'), { recursive: true });
    expect(await answersOf(clone)).toEqual(expected);
    expect((await clone.issue({ renew: '1y' })).entry.number).toBe(3);
    expect(rootOf(clone)).toContain(existsSync(clone.journalPath()) ? layoutLine : 'acme-0003');
    await sample.office.migrate();
    expect(await answersOf(sample)).toEqual(expected);
    expect(readFileSync(sample.journalPath(), 'utf8')).toBe(
      rootOf(original)
        .match(/.*"acme".*\n/g)
        ?.join(''),
    );
    expect(rootOf(sample)).toBe(`${layoutLine}\n`);
  }
  expect(steps).toBeGreaterThan(30);
});

it.for([false, true])(
  'records a change of two customers whole or not at all (migrated: %s)',
  { timeout: 120_000 },
  async (isMigrated) => {
    const disk = crashingDisk();
    await using original = await unmigrated();
    if (isMigrated) await original.office.migrate();
    const at = original.office.directory.now();
    const entries = ['acme', 'Bolt'].map(
      (customer): JournalEntry => ({ type: 'statement', at, customer, file: 'filed', recoveries: 1 }),
    );
    const outcomes = new Set<string>();
    for (let steps = 0, isDone = false; !isDone; steps++) {
      await using sample = await copyOf(original);
      disk.stepsLeft = steps;
      isDone = await sample.office.directory
        .change(async () => ({ entries, files: { filed: '' }, result: true }))
        .catch(() => false);
      disk.stepsLeft = Infinity;
      const counts = (await sample.office.customers()).map(({ recoveries }) => recoveries);
      outcomes.add([...counts, existsSync(sample.directory.at('filed'))].join());
    }
    expect([...outcomes]).toEqual(['0,0,false', '1,1,true']);
  },
);

it('does not begin with a damaged journal', async () => {
  await using sample = await unmigrated();
  appendFileSync(sample.directory.at('journal.jsonl'), '{"type":"layout","version":3}\n');
  await expect(sample.office.migrate()).rejects.toMatchObject(refusal('JOURNAL_INVALID', 'Line 7'));
  expect(existsSync(sample.directory.at('journals'))).toBe(false);
});

it('loses no order if a merge has restored the old journal, with other line ends', async () => {
  await using sample = await unmigrated();
  const old = rootOf(sample);
  await sample.office.migrate();
  await sample.issue({ renew: '1y' });
  const [expected, lines] = [await answersOf(sample), readFileSync(sample.journalPath(), 'utf8')];
  writeFileSync(sample.directory.at('journal.jsonl'), old.replaceAll('\n', '\r\n'));
  expect(await answersOf(sample)).toEqual(expected);
  await sample.issue({ customer: 'Bolt', renew: '1y' });
  expect([rootOf(sample), readFileSync(sample.journalPath(), 'utf8')]).toEqual([`${layoutLine}\n`, lines]);
});

it('lists a customer who buys a new edition during the listing', async () => {
  await using sample = await unmigrated();
  await sample.office.migrate();
  const editionCounts: number[] = [];
  for await (const { customers, editions } of sample.office.directory.journalParts())
    if (editionCounts.push(editions.size) === 1)
      await sample.issue({ customer: customers.has('acme') ? 'Bolt' : 'acme', add: { site: 1 } });
  expect(editionCounts).toEqual([2, 3]);
});
