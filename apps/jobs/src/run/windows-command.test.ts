import fc from 'fast-check';
import { expect, it } from 'vitest';
import { batchLineCharsMax, windowsLaunch } from './windows-command.ts';

/** A fake disk. labs/e2e/src/windows runs real batch files. */
const files = ['C:\\node js\\npm', 'C:\\node js\\npm.CMD', 'C:\\bin\\npm.EXE', 'C:\\bin\\cc.EXE', 'C:\\bin\\cc.CMD'];
const launch = (command: string, ...args: string[]) =>
  windowsLaunch(command, args, { env: { PATH: '"C:\\node js";;C:\\bin' }, isFile: (path) => files.includes(path) });

it('searches directories first and extensions second, and uses cmd.exe only for batch files', () => {
  expect(launch('cc', 'a&b')).toEqual({ file: 'C:\\bin\\cc.EXE', args: ['a&b'] });
  expect(() => launch('missing.cmd')).toThrow(expect.objectContaining({ code: 'PROGRAM_NOT_FOUND' }));
  expect(launch('npm', 'run', '', 'a"&b', '%OS%', 'c d\\').args.at(-1)).toBe(
    '""C:\\node js\\npm.CMD" run "" "a""&b" "%%cd:~,%OS%%cd:~,%" "c d\\\\""',
  );
});

it('leaves no operator of cmd.exe outside of quotes', () => {
  const argument = fc.string({ unit: fc.constantFrom(...'"\\&|<>^()% a') });
  const staysText = (args: string[]): void => {
    const line = launch('npm', ...args).args.at(-1) ?? '';
    expect(line.slice(1, -1).replaceAll(/"[^"]*"/g, '')).toMatch(/^[ a\\]*$/);
  };
  fc.assert(fc.property(fc.array(argument), staysText), { seed: 1 });
});

it.each(['one\ntwo', 'x'.repeat(batchLineCharsMax)])('refuses an argument that cmd.exe would cut (%#)', (arg) => {
  expect(() => launch('npm', arg)).toThrow(expect.objectContaining({ code: 'PROGRAM_NOT_EXECUTABLE' }));
  expect(launch('cc', arg).args).toEqual([arg]);
});
