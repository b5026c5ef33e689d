import { readdir, readFile } from 'node:fs/promises';
import { LicError } from '@lic/interfaces';
import { expect, it } from 'vitest';
import { copyUsage, type DamagedCopy, goneRecordsLine, type UsageCopy } from './copy-usage.ts';

const example = new URL('../../../../examples/usage-record/', import.meta.url);
const names = (await readdir(example)).filter((name) => name.endsWith('.jsonl')).sort();
const [firstDay = [], secondDay = []] = await Promise.all(
  names.map(async (name) => (await readFile(new URL(name, example), 'utf8')).trimEnd().split('\n')),
);
const all = [...firstDay, ...secondDay];

/** A server that has the records from `first` on, in pages of three. */
const keeping = (server: string, first: number): UsageCopy => ({
  server,
  read: async (from) => ({ first, records: all.length, lines: from < first ? [] : all.slice(from - 1, from + 2) }),
});
const down: UsageCopy = { server: 'down', read: () => Promise.reject(new Error('no answer')) };

async function copied(copies: readonly UsageCopy[], last = all.length) {
  const lines: string[] = [];
  const damaged: DamagedCopy[] = [];
  for await (const page of copyUsage(copies, last, (copy) => damaged.push(copy))) lines.push(...page);
  return { lines, damaged };
}

it('copies the records that keepDays has left on any server, and calls none of them damaged', async () => {
  const recent = keeping('a', firstDay.length + 1);
  expect(await copied([recent, down])).toEqual({ lines: secondDay, damaged: [] });
  expect(await copied([recent, down, keeping('c', 1)])).toEqual({ lines: all, damaged: [] });
});

it('ends at the record of the ledger, and fails if no server answers', async () => {
  expect((await copied([keeping('a', 1)], 4)).lines).toEqual(all.slice(0, 4));
  await expect(copied([down])).rejects.toThrow('no answer');
});

it('takes the records of a removed file from another server, or marks their place', async () => {
  const next = firstDay.length + 1;
  const gone = new LicError('ADMIN_FAILED', 'It is gone.', { details: { reason: 'USAGE_FILE_GONE', next } });
  const whole = keeping('b', 1);
  const lacking: UsageCopy = { server: 'a', read: (from) => (from < next ? Promise.reject(gone) : whole.read(from)) };
  expect((await copied([lacking, whole])).lines).toEqual(all);
  expect((await copied([lacking, down])).lines).toEqual([goneRecordsLine, ...secondDay]);
});
