import { open, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { gunzipSync, gzipSync } from 'node:zlib';
import { chainRecord, chainStart, readUsageFileName } from '@lic/core/internal';
import { until } from '@lic/support/waiting';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { compare, InProcessTriad } from '../../../testing/in-process-triad.ts';
import { lic } from '../../../testing/lic.ts';

// One story: the tests run in their order, on three real servers.
let site: InProcessTriad;
/** An undamaged backup, unpacked, and the lines of its usage record. */
let sound: Buffer;
let lines: readonly string[];
const at = (name: string): string => site.folder.at(name);
const trusting = (...args: string[]) => lic(...args, '--vendor-key', site.vendorKey);
const as = (token: string, ...args: string[]) =>
  trusting(...args, '--servers', site.addresses.join(), '--token-file', at(token));
const unpacked = async (name: string): Promise<Buffer> => gunzipSync(await readFile(at(name)));
const recordIn = (backup: Buffer): string => backup.toString().slice(backup.toString().indexOf('{"n":1,'));
const placeOf = (record: number): number => lines.slice(0, record - 1).join('').length;

async function filesAt(rank: number): Promise<readonly string[]> {
  const names = await readdir(site.at(rank, 'data/usage'));
  return names
    .filter((name) => readUsageFileName(name) !== undefined)
    .sort()
    .map((name) => site.at(rank, 'data/usage', name));
}

/** Flips bits of one byte in the usage record of a running server, until the result is disposed of. */
async function damage(rank: number, place: number, mask = 1): Promise<AsyncDisposable> {
  const flip = async (): Promise<void> => {
    let rest = place;
    for (const path of await filesAt(rank)) {
      const bytes = await readFile(path);
      await using file = await open(path, 'r+');
      if (rest >= 0 && rest < bytes.length) await file.write(Uint8Array.of(bytes[rest]! ^ mask), 0, 1, rest);
      rest -= bytes.length;
    }
  };
  await flip();
  return { [Symbol.asyncDispose]: flip };
}

/**
 * Any byte of the usage record before its last two lines, and the bits to flip. The examples join lines, split one, and
 * change a number.
 */
function forAnyByte(numRuns: number, check: (place: number, mask: number) => Promise<void>): Promise<void> {
  const examples: [number, number][] = [
    [placeOf(5) - 1, 1],
    [placeOf(5), '{'.charCodeAt(0) ^ 0x0a],
    [placeOf(5) + '{"n":'.length, 2],
  ];
  const places = fc.oneof(fc.nat(placeOf(2)), fc.integer({ min: placeOf(2), max: placeOf(lines.length - 1) - 2 }));
  return fc.assert(fc.asyncProperty(places, fc.integer({ min: 1, max: 255 }), check), {
    seed: 1,
    numRuns,
    examples,
    endOnFailure: true,
  });
}

beforeAll(async () => {
  site = await InProcessTriad.unconfigured();
  await site.sign([{ ...compare, count: 100, borrow: undefined, metered: 'once' }]);
  for (const rank of site.ranks) {
    const settings = 'failback: sticky\nprofile: { round: 100ms, electionTimeoutMin: 2s, electionTimeoutMax: 3s }\n';
    await writeFile(site.at(rank, 'config.yaml'), settings);
    await site.init(rank, '--no-web');
  }
  const [server] = await Promise.all([site.start(1), site.start(2), site.start(3)]);
  await until('all servers take part', async () => {
    const { degraded, open: isOpen } = await server.status();
    return (!degraded && isOpen) || undefined;
  });
  await as('lic1/data/admin.token', 'admin', 'add', 'ann', '--role', 'admin', '-o', at('ann'));
  for (let times = 0; times < 6; times++) await trusting('consume', 'compare', '--servers', site.addresses.join());
  expect(await as('ann', 'backup', at('sound.gz'))).toMatchObject({ code: 0, stderr: '' });
  sound = await unpacked('sound.gz');
  lines = recordIn(sound).split(/(?<=\n)/);
});
afterAll(() => site[Symbol.asyncDispose]());

it('signs backups and whole exports up to their last record', async () => {
  await trusting('consume', 'compare', '--servers', site.addresses.join());
  expect(await as('lic3/data/admin.token', 'report', 'export', '-o', at('export.jsonl'))).toMatchObject({ stderr: '' });
  for (const name of ['sound.gz', 'export.jsonl'])
    expect(await trusting('report', 'verify', at(name), '--require-signed')).toMatchObject({ code: 0 });
});

describe('lic backup', () => {
  it('takes the record from another server, whichever byte of the first is damaged', () =>
    forAnyByte(20, async (place, mask) => {
      await using _damage = await damage(1, place, mask);
      const { code, stderr } = await as('ann', 'backup', at('next.gz'));
      expect([code, stderr]).toEqual([0, expect.stringContaining(`damaged or missing on ${site.addresses[0]}`)]);
      expect(recordIn(await unpacked('next.gz'))).toContain(lines.join(''));
    }));

  it('puts the record together if each server has other damage', async () => {
    await using _first = await damage(1, placeOf(4) + 40);
    await using _second = await damage(2, placeOf(6) + 40);
    await using _third = await damage(3, placeOf(8) + 40);
    expect(await as('ann', 'backup', at('next.gz'))).toMatchObject({ code: 0 });
    expect(recordIn(await unpacked('next.gz'))).toContain(lines.join(''));
  });

  it('begins again at another server if the records of the first were changed and rehashed', async () => {
    const [path = ''] = await filesAt(1);
    const text = await readFile(path, 'utf8');
    let previous = chainStart;
    const forged = text.replace('"by":"ann"', '"by":"eve"').replaceAll(/.+/g, (old) => {
      const { line, hash } = chainRecord(previous, old.replace(/,"hash":"\w+"\}$/, '}'));
      previous = hash;
      return line;
    });
    await writeFile(path, forged, { flag: 'r+' });
    const { code, stderr } = await as('ann', 'backup', at('next.gz'));
    await writeFile(path, text, { flag: 'r+' });
    expect([code, stderr]).toEqual([0, expect.stringContaining(`damaged or missing on ${site.addresses[0]}`)]);
    expect(recordIn(await unpacked('next.gz'))).toContain(lines.join(''));
  });

  it('writes all that is readable if no server has a record, keeps the previous backup, and exits with 1', async () => {
    const before = await readFile(at('next.gz'));
    await using _first = await damage(1, placeOf(5) - 1);
    await using _second = await damage(2, placeOf(5) - 1);
    await using _third = await damage(3, placeOf(5) - 1);
    const { code, stdout } = await as('ann', 'backup', at('next.gz'), '--json');
    const result = JSON.parse(stdout);
    expect([code, result]).toMatchObject([1, { ok: false, code: 'USAGE_RECORD_DAMAGED', usageDamage: { record: 4 } }]);
    expect(await readFile(result.keptAs)).toEqual(before);
    const record = recordIn(await unpacked('next.gz'));
    expect(lines.filter((line) => !record.includes(line.trimEnd()))).toEqual([]);
  });
});

describe('lic restore', () => {
  const restore = (...more: string[]) => lic('restore', at('damaged.gz'), ...more);

  it('finds any damaged byte that an older version of lic has copied, and keeps all other records', async () => {
    await site.stopAll();
    await forAnyByte(20, async (place, mask) => {
      const bytes = Buffer.from(sound);
      bytes[sound.indexOf('{"n":1,') + place]! ^= mask;
      await writeFile(at('damaged.gz'), gzipSync(bytes));
      const checked = await restore('--check');
      expect(checked).toMatchObject({ code: 1, stderr: expect.stringContaining('USAGE_RECORD_DAMAGED') });
      expect(checked.stdout).not.toContain('intact');

      await rm(site.at(1, 'data'), { recursive: true });
      const { setAside } = JSON.parse((await restore('-c', site.at(1, 'config.yaml'), '--yes', '--json')).stdout);
      const textOf = async (paths: readonly string[]) =>
        (await Promise.all(paths.map((path) => readFile(path, 'utf8')))).join('').split(/(?<=\n)/);
      const kept = await textOf(await filesAt(1));
      const aside = await textOf(setAside.map((name: string) => site.at(1, 'data/usage', name)));
      expect(lines).toEqual(expect.arrayContaining(kept));
      expect(kept.length).toBeGreaterThanOrEqual(lines.length - 3);
      const all = bytes
        .subarray(sound.indexOf('{"n":1,'))
        .toString()
        .split(/(?<=\n)/);
      expect([...kept, ...aside].sort()).toEqual(all.sort());
    });
  });

  it('leaves a record that the server does not cut at its start, and reports what was set aside', async () => {
    const before = await Promise.all((await filesAt(1)).map((path) => readFile(path, 'utf8')));
    const server = await site.start(1);
    await until('the recovery', async () => server.inspect().ledger.usage().records > lines.length || undefined);
    const codes = async () => (await server.status()).noticeDetails.map(({ code }) => code);
    await expect.poll(codes, { timeout: 60_000 }).toContain('USAGE_SET_ASIDE');
    await site.stopAll();
    const after = await Promise.all((await filesAt(1)).map((path) => readFile(path, 'utf8')));
    expect(after.join('')).toContain(before.join(''));
  });
});
