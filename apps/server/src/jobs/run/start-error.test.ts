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
