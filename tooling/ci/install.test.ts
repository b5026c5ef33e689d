import { join } from 'node:path';
import { spawnSync } from '@lic/support/children';
import { expect, test } from 'vitest';

test('the installation first names everything that it cannot install itself', () => {
  const options = { env: { PATH: import.meta.dirname }, encoding: 'utf8' } as const;
  expect(spawnSync(process.execPath, [join(import.meta.dirname, 'install.mjs')], options)).toMatchObject({
    status: 2,
    stdout: '',
    stderr: expect.stringMatching(/^Nothing was installed.*root.*apt-get.*micromamba.*history/s),
  });
});
