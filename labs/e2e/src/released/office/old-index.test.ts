import { readFile, stat, writeFile } from 'node:fs/promises';
import type { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { between } from '../releases.ts';
import { unpackSample } from '../sample.ts';
import { succeeds } from './clerk.ts';

/** The part of the index that covers the customer `example`. */
const shard = '50';

/** Gives the index the stamps of the unpacked files, so that it is up to date, as an upgrade in place finds it. */
async function restampIndex(office: TemporaryDirectory): Promise<void> {
  const stampOf = async (path: string): Promise<string> => {
    const { ino, size, mtimeMs, ctimeMs } = await stat(office.at(path));
    return `${ino} ${size} ${mtimeMs - ctimeMs} ${ctimeMs}`;
  };
  const table = office.at('.lic/index', shard);
  const [storedRow] = (await readFile(table, 'utf8')).split('\n');
  const [journal, _stamp, ...hashes] = storedRow!.split('\t');
  const row = `${[journal, await stampOf(journal!), ...hashes].join('\t')}\n`;
  await writeFile(table, `${row}${row.length}\t${await stampOf(`journals/${shard}`)}`);
}

it.for(between('0.7.0', '0.7.0'))(
  'finds a customer by an old key, which the index of $version lacks',
  { tags: 'slow' },
  async (release) => {
    await using office = await unpackSample(release, 'old-index');
    await restampIndex(office);
    const found = await succeeds('customers', '--find', 'K7QX 92MD PL4W ZT8B', '--office', office.path);
    expect(found).toMatch(/^example .* active/m);
  },
);
