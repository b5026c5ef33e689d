import { spawnSync } from '@lic/support/children';
import { expect, test } from 'vitest';
import { root } from '../workspace/process.mjs';

const run = (command: string, ...args: string[]) => spawnSync(command, args, { cwd: root, encoding: 'utf8' });
const linesOf = ({ stdout }: { stdout: string }) => stdout.trimEnd().split('\n');

test('ShellCheck accepts all shell scripts', ({ skip }) => {
  skip(run('shellcheck', '--version').status !== 0, 'needs shellcheck');
  const scripts = linesOf(run('git', 'grep', '-lE', '^#!(/usr)?/bin/(env )?(ba)?sh', '--', ':!*.md', ':!*.ts'));
  // The build gives these their first line.
  const fragments = linesOf(run('git', 'ls-files', 'packaging/linux/*.sh', 'packaging/debian/scripts'));
  expect(scripts).toContain('.ci/run');
  expect(run('shellcheck', '--severity=warning', ...scripts)).toMatchObject({ stdout: '', status: 0 });
  expect(run('shellcheck', '--severity=warning', '--shell=sh', ...fragments)).toMatchObject({ stdout: '', status: 0 });
});
