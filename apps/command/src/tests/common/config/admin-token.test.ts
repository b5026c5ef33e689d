import { mkdir, writeFile } from 'node:fs/promises';
import { adminTokenPath } from '@lic/common/src/config/admin-token.ts';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { checkServer } from '@lic/server/src/check/check-server.ts';
import { LiveSettings } from '@lic/server/src/daemon/live-settings.ts';
import { expect, it } from 'vitest';
import { serverDirectory } from '../../../testing/server-directory.ts';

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
