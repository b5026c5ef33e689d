import { writeFile } from 'node:fs/promises';
import { execFileSync } from '@lic/support/children';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { fileKinds } from './file-kinds.ts';
import { readAnyText, readBytes, readInput, readLicenseText, readText } from './read-file.ts';

const text = 'licensee: Köln GmbH\r\nnote: “€”\n';
const utf16be = (content: string) => Buffer.from(content, 'utf16le').swap16();

it.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a mark', Buffer.from(`\uFEFF${text}`)],
  ['UTF-16 LE with a mark', Buffer.from(`\uFEFF${text}`, 'utf16le')],
  ['UTF-16 BE with a mark', utf16be(`\uFEFF${text}`)],
])('reads %s', async (_, bytes) => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('a.yaml'), bytes);
  expect(await readText(directory.at('a.yaml'), fileKinds.terms)).toBe(text);
});

it.each([
  ['LE', Buffer.from(text, 'utf16le')],
  ['BE', utf16be(text)],
])('reads UTF-16 %s without a mark only as a license, or if the format prescribes no encoding', async (_, bytes) => {
  await using directory = await TemporaryDirectory.make();
  const path = directory.at('a');
  await writeFile(path, bytes);
  expect(await readLicenseText(path)).toBe(text);
  expect(await readAnyText(path, fileKinds.flexnetLicense)).toEqual({ text, encoding: 'UTF-16' });
  await expect(readText(path, fileKinds.terms)).rejects.toMatchObject({
    code: 'FILE_ENCODING',
    message: expect.stringContaining('UTF-16 without a byte order mark'),
  });
});

it('refuses Windows-1252, naming encoding and line, unless the format prescribes no encoding', async () => {
  await using directory = await TemporaryDirectory.make();
  const path = directory.at('a.yaml');
  await writeFile(path, Buffer.from('vendor: acme\nlicensee: K\xf6ln \x93GmbH\x94 \x80\n', 'latin1'));
  await expect(readText(path, fileKinds.terms)).rejects.toMatchObject({
    code: 'FILE_ENCODING',
    message: expect.stringMatching(/Windows-1252.*line 2.*UTF-8/),
  });
  expect(await readAnyText(path, fileKinds.flexnetLicense)).toEqual({
    text: 'vendor: acme\nlicensee: Köln “GmbH” €\n',
    encoding: 'Windows-1252',
  });
});

it.each([
  ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), 'UTF-32'],
  ['a program', Buffer.from([0x7f, 0x45, 0x4c, 0x46, 2, 1, 1, 0, 0, 0, 0, 0, 0xff]), 'not text'],
])('refuses %s', async (_, bytes, why) => {
  await using directory = await TemporaryDirectory.make();
  await writeFile(directory.at('a'), bytes);
  await expect(readAnyText(directory.at('a'), fileKinds.terms)).rejects.toMatchObject({
    code: 'FILE_ENCODING',
    message: expect.stringContaining(why),
  });
});

it('refuses anything but a regular file immediately', async () => {
  await using directory = await TemporaryDirectory.make();
  const paths = [directory.path];
  if (process.platform !== 'win32') {
    execFileSync('mkfifo', [directory.at('pipe')]);
    paths.push(directory.at('pipe'), '/dev/zero');
  }
  if (process.platform === 'linux') paths.push('/proc/self/environ');
  for (const path of paths)
    await expect(readBytes(path, fileKinds.license)).rejects.toMatchObject({ code: 'FILE_NOT_REGULAR' });
});

it('refuses a file above the size limit of its kind', async () => {
  await using directory = await TemporaryDirectory.make();
  const kind = { name: 'license', bytesMax: 10 };
  await writeFile(directory.at('a'), '0123456789');
  expect(await readBytes(directory.at('a'), kind)).toHaveLength(10);
  await writeFile(directory.at('a'), '01234567890');
  await expect(readBytes(directory.at('a'), kind)).rejects.toMatchObject({
    code: 'FILE_TOO_LARGE',
    message: expect.stringContaining('10 bytes'),
  });
});

it('reports a missing file with the error code of its kind', async () => {
  await expect(readBytes('missing', fileKinds.configuration)).rejects.toMatchObject({
    code: 'CONFIG_INVALID',
    message: "The configuration missing can't be read: no such file.",
  });
  await expect(readBytes('missing', { name: 'license', bytesMax: 1 })).rejects.toMatchObject({ code: 'ENOENT' });
});

it('refuses endless standard input', async () => {
  async function* endless(): AsyncGenerator<Buffer> {
    for (;;) yield Buffer.from('y\n');
  }
  await expect(readInput(fileKinds.licenseKey, endless())).rejects.toMatchObject({
    code: 'FILE_TOO_LARGE',
    message: "The license key on standard input can't be read: it exceeds the limit of 4096 bytes.",
  });
});
