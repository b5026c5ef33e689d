import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, describe, expect, it, vi } from 'vitest';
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

describe('a wrapper script, as pnpm and npm on Windows install it,', () => {
  async function typedWith(target: string, agent?: string): Promise<string> {
    vi.stubEnv('npm_config_user_agent', agent);
    await using directory = await TemporaryDirectory.make();
    const bin = directory.at('node_modules', '.bin');
    await mkdir(bin, { recursive: true });
    await symlink(target, directory.at('node_modules', 'lic.js'));
    await writeFile(join(bin, 'lic'), '#!/bin/sh\nexec "$basedir/node"  "$basedir/../lic.js" "$@"\n');
    vi.stubEnv('PATH', bin);
    return typedCommand();
  }

  it.each([
    [undefined, 'lic'],
    ['pnpm/10.34.9 npm/? node/v24.0.0', 'pnpm exec lic'],
  ])('with the package manager %s is typed as %s', async (agent, typed) => {
    expect(await typedWith(process.argv[1] ?? '', agent)).toBe(typed);
  });

  it('does not count if it starts another installation', async () => {
    expect(await typedWith(import.meta.filename)).toMatch(/^node /);
  });
});

it('a command that is not on the PATH is typed with its path', () => {
  vi.stubEnv('PATH', '');
  expect(typedCommand()).toBe(`node ${quoted(process.argv[1] ?? '')}`);
});
