import { writeFileSync } from 'node:fs';
import { delimiter } from 'node:path';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { startError } from './start-error.ts';
import { windowsLaunch } from './windows-command.ts';

function batchFileError(args: readonly string[], exists: boolean): unknown {
  try {
    return windowsLaunch('tool.cmd', args, { env: {}, isFile: () => exists });
  } catch (error) {
    return startError('tool.cmd', undefined, error);
  }
}

it('keeps the code and the reason of a batch file that is missing or refused', () => {
  expect(batchFileError([], false)).toMatchObject({ code: 'PROGRAM_NOT_FOUND' });
  expect(batchFileError(['a\nb'], true)).toMatchObject({
    code: 'PROGRAM_NOT_EXECUTABLE',
    message: expect.stringContaining('line break'),
  });
});

const systemError = (code: string): Error => Object.assign(new Error(code), { code });

/** An ELF file whose second segment names its loader: see elf(5). */
function elfFile(bits: 32 | 64): Buffer {
  const file = Buffer.alloc(512);
  const [phoff, phentsize, phnum, offset] = bits === 64 ? [32, 54, 56, 8] : [28, 42, 44, 4];
  file.write(bits === 64 ? '\x7fELF\x02\x01' : '\x7fELF\x01\x01', 'latin1');
  file.writeUInt32LE(64, phoff);
  file.writeUInt16LE(56, phentsize);
  file.writeUInt16LE(2, phnum);
  file.writeUInt32LE(3, 120);
  file.writeUInt32LE(256, 120 + offset);
  file.write('/no/ld.so', 256);
  return file;
}

it('names the interpreter or the loader that a program lacks, also in PATH', async () => {
  await using folder = await TemporaryDirectory.make();
  const missing = 'the program does not exist';
  const noLoader = 'its loader "/no/ld.so" does not exist; the program was built for another architecture or C library';
  const noPython = 'its interpreter "/no/python2" does not exist';
  const inner = folder.at('script');
  const programs = [
    ['script', '#! /no/python2 -u\n', noPython],
    ['crlf', '#!/no/sh\r\n', 'its interpreter "/no/sh\\r" does not exist; the script has Windows line endings (CRLF)'],
    ['nested', `#!${inner}\n`, `its interpreter ${JSON.stringify(inner)} can't start, because ${noPython}`],
    ['loop', `#!${folder.at('loop')}\n`, missing],
    ['elf64', elfFile(64), noLoader],
    ['elf32', elfFile(32), noLoader],
    ['big-endian', elfFile(64).fill(2, 5, 6), missing],
    ['data', elfFile(64).fill(0, 0, 4), missing],
    ['truncated', elfFile(64).subarray(0, 100), missing],
  ] as const;
  const path = [folder.at('elsewhere'), folder.path].join(delimiter);
  for (const [name, content, why] of programs) {
    writeFileSync(folder.at(name), content);
    for (const command of [name, folder.at(name)])
      expect(startError(command, path, systemError('ENOENT'))).toMatchObject({
        code: 'PROGRAM_NOT_FOUND',
        message: `${command}: ${why}`,
      });
  }
});

it("reports any other failure with the system's code", () => {
  expect(startError('solver', undefined, systemError('EACCES'))).toMatchObject({
    code: 'PROGRAM_NOT_EXECUTABLE',
    message: "solver: it can't be executed (EACCES)",
  });
});
