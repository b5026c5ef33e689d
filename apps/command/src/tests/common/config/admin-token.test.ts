import { mkdir, writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { LiveSettings } from '../daemon/live-settings.ts';
import { checkServer } from '../site/setup/check-server.ts';
import { serverDirectory } from '../testing/server-directory.ts';
import { adminTokenPath } from './admin-token.ts';
import { readServerConfig } from './server-config.ts';

it('a server starts with a token of fewer than 16 characters, but refuses it', { tags: 'slow' }, async () => {
  await using directory = (await serverDirectory()).directory;
  const config = await readServerConfig(directory.at('lic.json'));
  await mkdir(config.data, { mode: 0o700 });
  const advice = expect.stringContaining('fewer than 16 characters. Delete the file');

  await writeFile(adminTokenPath(config.data), `${'x'.repeat(15)}\n`);
  expect((await LiveSettings.read(config)).adminToken).toMatch(/^[\w-]{43}$/);
  expect(await checkServer(config)).toContainEqual({ level: 'warning', key: 'data', text: advice });

  await writeFile(adminTokenPath(config.data), `${'x'.repeat(16)}\n`);
  expect((await LiveSettings.read(config)).adminToken).toBe('x'.repeat(16));
});
