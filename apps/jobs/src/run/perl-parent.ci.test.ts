import { spawnSync } from '@lic/support/children';
import { expect, it } from 'vitest';
import { parentScript } from './perl-parent.ts';

const check = (command: string, ...args: string[]) =>
  spawnSync(command, args, { input: parentScript, encoding: 'utf8' });

it("the parent's script passes perlcritic, and compiles with strict", ({ skip }) => {
  skip(spawnSync('perlcritic', ['--version']).status !== 0, 'needs perlcritic');
  // The script loads no module, so that it starts quickly.
  expect(check('perlcritic', '--quiet', '--exclude', 'RequireUseStrict')).toMatchObject({ stdout: '', status: 0 });
  expect(check('perl', '-Mstrict', '-c')).toMatchObject({ stderr: '- syntax OK\n', status: 0 });
});
