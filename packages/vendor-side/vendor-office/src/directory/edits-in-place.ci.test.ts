import { appendFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { runtime } from '@lic/runtime';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Office } from '../office/office.ts';
import type { JournalScope } from '../store/office-store.ts';
import { customerJournal, shardOf } from './layout.ts';
import { OfficeDirectory } from './office-directory.ts';

const names = Array.from({ length: 30_000 }, (_, at) => `c${at}`);
/** They fill a command's first audit, which so never reaches the shard of `last`. */
const fillers = names.filter((name) => shardOf(name) < '10').slice(0, 1000);
const last = names.find((name) => shardOf(name) === 'ff')!;
const first = fillers[0]!;

let directory: TemporaryDirectory;

/** A store as a command opens it. All that it does happens at one instant. */
const command = (): OfficeDirectory => new OfficeDirectory(directory.path, { ...runtime, monotonic: () => 0 });

const lineWith = (customer: string, key: string): string =>
  `${JSON.stringify({ type: 'revocation', at: '2026-01-11T09:00:00Z', customer, licenses: [], keys: [key], reason: '' })}\n`;

const found = async (scope: JournalScope): Promise<string[]> => [...(await command().journal(scope)).customers.keys()];

async function stampOfLast(): Promise<string | undefined> {
  for await (const stamps of command().journalStamps()) if (stamps.has(last)) return stamps.get(last);
  return undefined;
}

/** Appends to the last journal once the index has settled, and lets the next audit begin with the first shard. */
async function editLast(text: string): Promise<string | undefined> {
  const table = directory.at('.lic/index/ff-v3');
  await expect.poll(() => stampOfLast().then(() => readFileSync(table, 'utf8'))).not.toContain('?');
  const stamp = await stampOfLast();
  appendFileSync(directory.at(customerJournal(last)), text);
  rmSync(directory.at('.lic/index/last-audited'), { force: true });
  return stamp;
}

describe('a journal that was edited in place in a large office', { tags: 'slow' }, () => {
  beforeAll(async () => {
    directory = await TemporaryDirectory.make();
    await Office.create(directory.path, { vendor: 'acme' });
    for (const name of [...fillers, last]) {
      const path = directory.at(customerJournal(name));
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, lineWith(name, `key-${name}`));
    }
    await stampOfLast();
  });
  afterAll(() => directory[Symbol.asyncDispose]());

  it('is found by a look-up of its new key', async () => {
    await editLast(lineWith(last, 'new'));
    expect(await found({ customers: [], mentioning: ['new'] })).toEqual([last]);
  });

  it("counts when an order asks who else has a customer's key", async () => {
    await editLast(lineWith(last, `key-${first}`));
    expect(await found({ customers: [first], withSharers: true })).toEqual([first, last]);
  });

  it('has a new stamp in a listing', async () => {
    const before = await editLast(lineWith(last, 'listed'));
    expect(await stampOfLast()).not.toBe(before);
  });

  it('is not checked by a look-up that finds an owner, until its turn comes', async () => {
    const key = `key-${fillers[1]}`;
    await editLast(lineWith(last, key));
    expect(await found({ customers: [], mentioning: [key] })).toEqual([fillers[1]]);
    expect(await found({ customers: [], mentioning: [key] })).toEqual([fillers[1], last]);
  });

  it('is listed if its directory did not show its arrival, as on FAT under Windows', async () => {
    await editLast('');
    const table = directory.at('.lic/index/ff-v3');
    writeFileSync(table, `0\t${readFileSync(table, 'utf8').split('\t').at(-1)}`);
    expect(await stampOfLast()).toBeDefined();
  });

  it('is reported if it is damaged', async () => {
    await editLast('not JSON\n');
    expect(await command().damage()).toMatchObject([{ details: { customer: last } }]);
  });
});
