import { join } from 'node:path';
import { spawnSync } from '@lic/support/children';
import { expect, it } from 'vitest';

it('builds nothing while npm installs the dependencies of a clone, because it builds when npm packs the clone', () => {
  const env = { npm_command: 'install', npm_config_user_agent: 'npm/10.8.2', _PACOTE_NO_PREPARE_: 'git+file:///lic' };
  const result = spawnSync(process.execPath, [join(import.meta.dirname, '../prepare.mjs')], { env, encoding: 'utf8' });
  expect(result).toMatchObject({ status: 0, stdout: '', stderr: '' });
});
