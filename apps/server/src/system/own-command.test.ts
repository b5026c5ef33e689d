import { mkdir, symlink } from 'node:fs/promises';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, expect, it, vi } from 'vitest';
import { typedCommand } from './own-command.ts';
import { quoted } from './shell-words.ts';

afterEach(() => void vi.unstubAllEnvs());

it.each([
  ['bin', 'npm/10', 'lic'],
  ['node_modules/.bin', 'npm/10', 'npx --no lic'],
  ['node_modules/.bin', undefined, 'lic'],
])('a command that is found in %s, with the package manager %s, is typed as %s', async (place, agent, typed) => {
  vi.stubEnv('npm_config_user_agent', agent);
  await using directory = await TemporaryDirectory.make();
  await mkdir(directory.at(place), { recursive: true });
  await symlink(process.argv[1] ?? '', directory.at(place, 'lic'));
  vi.stubEnv('PATH', directory.at(place));
  expect(typedCommand()).toBe(typed);
});

it('a command that is not on the PATH is typed with its path', () => {
  vi.stubEnv('PATH', '');
  expect(typedCommand()).toBe(`node ${quoted(process.argv[1] ?? '')}`);
});
