import { cp, readdir, readFile, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { chainRecord, chainStart } from '@lic/core/internal';
import { modeOf, TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { lic } from '../../../../testing/lic.ts';

const example = fileURLToPath(new URL('../../../../../../../examples/usage-record', import.meta.url));
const vendor = `${example}/vendor.pub`;
const files = (await readdir(example)).filter((name) => name.endsWith('.jsonl')).sort();
const [first = '', second = ''] = await Promise.all(files.map((name) => readFile(`${example}/${name}`, 'utf8')));
const report = (...args: string[]) => lic('report', ...args, '--vendor-key', vendor);

it('verifies directories and ordered files, and reports what was verified', async () => {
  const whole = await lic('report', 'verify', example, '--vendor-key', vendor, '--json');
  expect(whole).toMatchObject({ code: 0, stderr: '' });
  const verdict = JSON.parse(whole.stdout);
  expect(verdict).toMatchObject({ holds: true, first: { record: 1 }, signed: { server: 'secondary-1' }, broken: null });
  const one = await lic(
    'report',
    'verify',
    ...files.map((name) => `${example}/${name}`),
    '--vendor-key',
    vendor,
    '--json',
  );
  expect(JSON.parse(one.stdout)).toEqual(verdict);
  const known = `${verdict.last.record}:${verdict.last.hash}`;
  expect(await report('verify', example, '--known', known)).toMatchObject({ code: 0 });
  expect(await lic('report', 'verify', `${example}/${files[0]}`, '--known', known)).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('KNOWN_MISSING'),
  });
});

it('names the first invalid record, with its file and line, and exits with 1', async () => {
  await using directory = await TemporaryDirectory.make();
  await cp(example, directory.path, { recursive: true });
  await writeFile(directory.at(files[1] ?? ''), second.replace('"count":1', '"count":2'));
  const { code, stdout } = await lic('report', 'verify', directory.path);
  const line = 1 + second.split('\n').findIndex((text) => text.includes('"count":1'));
  expect(code).toBe(1);
  expect(stdout).toContain(`${directory.at(files[1] ?? '')}, line ${line}\n`);
  expect(stdout).toContain('(CHANGED)');
  // The valid records are still reported.
  const summary = await lic('report', directory.path);
  expect(summary).toMatchObject({ code: 1, stderr: expect.stringContaining('(CHANGED)') });
  expect(summary.stdout).toContain('compare');
});

/** The first records of the example, edited, without their signatures, and with new hashes. */
function forged(records: number): string {
  let previous = chainStart;
  return (first + second)
    .split('\n')
    .slice(0, records)
    .filter((line) => !line.includes('"kind":"signed"'))
    .map((text, at) => {
      const { hash: _hash, after: _after, ...record } = JSON.parse(text.replace('"inUse":2', '"inUse":1'));
      const { line, hash } = chainRecord(previous, { ...record, n: at + 1 });
      previous = hash;
      return `${line}\n`;
    })
    .join('');
}

const failure = (text: string) => ({ code: 1, stdout: expect.stringContaining(text) });

it('fails in every format for a record whose signatures were removed, wherever it is stored', {
  tags: 'slow',
}, async () => {
  await using directory = await TemporaryDirectory.make();
  const file = directory.at(files[0] ?? '');
  await writeFile(file, forged(15));
  for (const path of [file, directory.path])
    expect(await report('verify', path)).toMatchObject(failure('--allow-unsigned'));
  expect(JSON.parse((await report('verify', file, '--json')).stdout)).toMatchObject({
    holds: false,
    unsignedRecords: 13,
    broken: { code: 'SIGNATURES_MISSING' },
  });
  for (const args of [[], ['--json'], ['--acts'], ['export'], ['export', '--format', 'csv']]) {
    expect(await report(...args, file)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('SIGNATURES_MISSING'),
    });
    const allowed = await report(...args, file, '--allow-unsigned');
    expect(allowed).toMatchObject({ code: 0, stderr: expect.stringContaining('Unsigned records') });
  }
  const allowed = await report('verify', file, '--allow-unsigned');
  expect(allowed).toMatchObject({ code: 0, stdout: expect.stringContaining('13 of 13 records have no verified') });
});

it("accepts an unsigned end only in a server's own files, however short it is", { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  const exported = directory.at('usage.jsonl');
  for (const text of [forged(4), first + second]) {
    await writeFile(exported, text);
    expect(await report('verify', exported)).toMatchObject(failure('--allow-unsigned'));
    expect(await report('verify', exported, '--allow-unsigned')).toMatchObject({ code: 0 });
    expect(await report(exported, '--verify')).toMatchObject({ code: 1 });
    expect(await report(exported)).toMatchObject({ code: 0, stderr: expect.stringContaining('Unsigned records') });
  }
  expect(await report('verify', example)).toMatchObject({ code: 0 });
  expect(await report('verify', example, '--require-signed')).toMatchObject(failure('(NO_SIGNATURE)'));
});

it('fails if it lacks the keys to verify the signatures', { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  const honest = directory.at('honest.jsonl');
  await writeFile(honest, `${(first + second).split('\n').slice(0, 15).join('\n')}\n`);
  expect(await report('verify', honest)).toMatchObject({ code: 0, stdout: expect.stringContaining('is valid') });
  expect(await report(honest)).toMatchObject({ code: 0, stderr: '' });
  for (const path of [honest, example])
    expect(await lic('report', 'verify', path)).toMatchObject(failure('--vendor-key'));
  expect(await report('verify', `${example}/${files[1]}`)).toMatchObject(failure('--license'));
});

it('exports the whole record or whole days byte for byte, and the export verifies', async () => {
  await using directory = await TemporaryDirectory.make();
  const out = directory.at('usage.jsonl');
  expect(await lic('report', 'export', example, '-o', out)).toMatchObject({ code: 0 });
  expect((await modeOf(out)) & 0o137).toBe(0);
  expect(await readFile(out, 'utf8')).toBe(first + second);
  expect(await report('verify', out, '--allow-unsigned')).toMatchObject({ code: 0 });
  expect(await readdir(directory.path)).toEqual(['usage.jsonl']);
  expect(await lic('report', 'export', example, '--from', '2026-12-17')).toMatchObject({ code: 0, stdout: second });
  expect(await lic('report', 'export', example, '--to', '2026-12-16')).toMatchObject({ code: 0, stdout: first });
});

it('exports the selected records, also as CSV, and masks names on request', async () => {
  const merge = await lic('report', 'export', example, '--feature', 'merge');
  const lines = merge.stdout.trimEnd().split('\n');
  expect(lines.map((line) => JSON.parse(line).feature)).toEqual(lines.map(() => 'merge'));
  const csv = await lic('report', 'export', example, '--feature', 'merge', '--format', 'csv');
  expect(csv.stdout.split('\r\n')).toHaveLength(lines.length + 2);
  const forExcel = await lic('report', 'export', example, '--feature', 'merge', '--format', 'csv', '--bom');
  expect(forExcel.stdout).toBe(`\uFEFF${csv.stdout}`);
  for (const verb of [['export'], ['export', '--format', 'csv'], []]) {
    const { stdout } = await lic('report', ...verb, example, '--mask');
    expect(stdout).toMatch(/user-[0-9a-f]{12}/);
    expect(stdout).not.toMatch(/\b(ana|ben|cem|dora|ws\d)\b/);
  }
});

it.each([
  ['a path that is not there', ['verify', 'missing']],
  ['a hash that is none', ['verify', example, '--known', '7:abc']],
  ['a date that is none', ['export', example, '--from', 'monday']],
  ['a directory that is not there to write to', ['export', example, '-o', '/missing/usage.jsonl']],
  ['a byte order mark of no CSV', ['export', example, '--bom']],
  ['a format that is none', ['export', example, '--format', 'xml']],
])('exits with 2 for %s', async (_, args) => {
  expect(await lic('report', ...args)).toMatchObject({ code: 2, stdout: '' });
});
