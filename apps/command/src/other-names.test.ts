import { expect, it } from 'vitest';
import { argumentsForName } from './other-names.ts';

it.each([
  ['node', '/usr/bin/lic', 'status', 'status'],
  ['node', '/opt/lmutil/lic', 'status', 'status'],
  ['node', '/opt/lmstat', '-a', 'lmstat -a'],
  ['lmstat', '/usr/bin/lic', '-a', 'lmstat -a'],
  ['C:\\Tools\\LMUTIL.EXE', 'C:\\Tools\\LMUTIL.EXE', 'lmstat -a', 'lmstat -a'],
  ['./lmutil', './lmutil', '-v', 'lmstat -v'],
  ['node', '/opt/lmutil', 'lmdown', undefined],
  ['node', '/opt/lmutil', 'reload', undefined],
])('a process %s with the script %s takes %j as %j', (argv0, script, args, expected) => {
  expect(argumentsForName({ argv0, argv: ['node', script, ...args.split(' ')] })?.join(' ')).toBe(expected);
});
