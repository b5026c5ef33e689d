import { outputOf } from '@lic/support/shell';
import { expect, test } from 'vitest';

test('a build at the lowest priority does not raise that of its commands, which only root may do', async () => {
  const build = `import { succeed } from './process.mjs';
    console.log(await succeed(process.execPath, ['--print', 'String(os.getPriority())']));`;
  const command = ['nice', '-n', '39', process.execPath, '--input-type=module', '--eval', build];
  expect(Number(await outputOf(command, import.meta.dirname))).toBe(19);
});
