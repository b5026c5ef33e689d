import { appendFileSync, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { beforeEach, expect, it } from 'vitest';
import { lic } from '../../testing/printed.ts';

const guide = readFileSync(new URL('../../../../../docs/guides/from-another-system.md', import.meta.url), 'utf8');
const [sample] = /^customer,licensee.*?(?=```)/ms.exec(guide)!;
const oldKey = /(?:[\dA-Z]{4}-){3}[\dA-Z]{4}/;

let directory: TemporaryDirectory;
const inOffice = (...args: string[]) => lic(...args, '--office', directory.at('office'));

beforeEach(async () => {
  directory = await TemporaryDirectory.make();
  await createOffice('office');
  return () => directory[Symbol.asyncDispose]();
});

async function createOffice(name: string): Promise<void> {
  await lic('office', 'init', '--vendor', 'vendor', '--office', directory.at(name));
  appendFileSync(directory.at(`${name}/catalog.yaml`), 'hosting: { addresses: ["tls://127.0.0.1:7443"] }\n');
}

async function importing(text: string, ...options: string[]) {
  writeFileSync(directory.at('old.csv'), text);
  const printed = await inOffice('office', 'import', directory.at('old.csv'), ...options);
  expect(printed.stdout + printed.stderr).not.toMatch(oldKey);
  return printed;
}

it("previews the guide's file, and imports it once", async () => {
  const preview = await importing(sample);
  expect(preview).toMatchObject({ code: 0, stdout: expect.stringContaining('To import 3 sales') });
  expect(guide).toContain(preview.stdout.split('\n\n')[0]);
  expect(JSON.parse((await importing(sample, '--json')).stdout)).toMatchObject({ imported: 0, sales: { length: 3 } });
  expect(existsSync(directory.at('office/office.secret'))).toBe(false);

  const { stdout, stderr } = await importing(sample, '--yes');
  expect(stdout).toContain('Imported 3 sales');
  expect(stderr).toContain('back it up now');
  expect((await importing(sample, '--yes')).stdout).toContain('nothing to import');
});

it('imports nothing while one cell is ambiguous', async () => {
  const text = sample.replace('2025-06-30', '06/07/2025').replace('key', 'Serial');
  const options = ['--column', 'key=Serial', '--yes'];
  expect(await importing(text, ...options)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('Row 4 (until)'),
  });
  expect((await inOffice('customers')).stdout).toBe('No customers yet.\n');
  expect((await importing(text, ...options, '--date-order', 'dmy')).stdout).toContain('2025-07-06');
});

it('shows a rare problem after a frequent one', async () => {
  const faulty = `${'a,,,,studio,many,permanent,hosted\n'.repeat(50)}b,,,,paint,1,permanent,hosted`;
  const { stderr } = await importing(sample + faulty);
  expect(stderr).toMatch(/15 and 40 more \(seats\).*\n {2}Row 56 \(product\)/);
});

it('exports a private file, with keys only on request, and replaces no other file', async () => {
  await importing(sample, '--yes');
  const { key } = JSON.parse((await inOffice('office', 'key', 'acme', '--json')).stdout);
  const out = directory.at('export.csv');
  await inOffice('office', 'export', '-o', out);
  expect(readFileSync(out, 'utf8')).not.toContain(key);
  await inOffice('office', 'export', '-o', out, '--with-keys');
  expect(readFileSync(out, 'utf8')).toContain(key);
  expect(statSync(out).mode & 0o777).toBe(0o600);
  expect((await inOffice('office', 'export', '-o', directory.at('old.csv'))).stderr).toContain('not a previous export');

  const other = ['--office', directory.at('other')];
  await createOffice('other');
  expect((await lic('office', 'import', out, '--yes', ...other)).stdout).toContain('Imported 3 sales');
});
