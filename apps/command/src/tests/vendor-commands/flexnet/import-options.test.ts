import { readFile, writeFile } from 'node:fs/promises';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { lic } from '../../../testing/lic.ts';

it('imports an options file: the policy to standard output or a file, the notes beside it', async () => {
  await using directory = await TemporaryDirectory.make();
  const [options, out] = [directory.at('acme.opt'), directory.at('policy.yaml')];
  await writeFile(options, 'NOLOG IN\r\nEXCLUDEALL USER eve\r\n');
  const printed = await lic('import', 'flexnet-options', options);
  expect(printed).toMatchObject({ code: 0, stderr: expect.stringMatching(/^line 1: NOLOG: omitted: .*\n$/) });
  expect(printed.stdout).toContain('- { user: eve } # line 2\n');
  expect(await lic('import', 'flexnet-options', options, '-o', out)).toEqual({ ...printed, stdout: '' });
  expect(await readFile(out, 'utf8')).toBe(
    `# yaml-language-server: $schema=./lic-policy.schema.json\n${printed.stdout}`,
  );
  const json = await lic('import', 'flexnet-options', options, '--json');
  expect(json).toMatchObject({ code: 0, stderr: '' });
  expect(JSON.parse(json.stdout)).toEqual({
    policy: printed.stdout,
    notes: [{ line: 1, keyword: 'NOLOG', why: expect.stringContaining('logLevel') }],
  });
});

it('takes packages from the license, and reports where it decodes text as Windows-1252', async () => {
  await using directory = await TemporaryDirectory.make();
  const [options, license] = [directory.at('acme.opt'), directory.at('acme.lic')];
  await writeFile(options, 'EXCLUDE office USER jürgen\n', 'latin1');
  await writeFile(
    license,
    'PACKAGE office acme 1.0 COMPONENTS="text sheet" SIGN=0\nINCREMENT office acme 1.0 permanent 5 SIGN=0\n',
  );
  const { stdout, stderr } = await lic('import', 'flexnet-options', options, '--license', license);
  expect(stderr).toMatch(/^line 1: EXCLUDE: .*Windows-1252.*\n$/);
  expect(stdout.match(/user: "jürgen"/g)).toHaveLength(2);
  expect(await lic('import', 'flexnet-options', options, '--license', options)).toMatchObject({ code: 2, stdout: '' });
});

it('exits with 2 for files of the wrong kind', async () => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('other.yaml'), 'policy: 1\n');
  for (const name of ['other.yaml', 'missing.opt'])
    expect(await lic('import', 'flexnet-options', directory.at(name))).toMatchObject({ code: 2, stdout: '' });
});

it('names the converter when an options file is applied as a policy', async () => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('acme.opt'), '# Our policy\nEXCLUDEALL USER eve\n');
  expect(await lic('policy', 'apply', directory.at('acme.opt'), '--dir', directory.path)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('lic import flexnet-options'),
  });
});
