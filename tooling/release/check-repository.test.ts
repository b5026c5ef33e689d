import { join } from 'node:path';
import { spawnSync } from '@lic/support/children';
import { expect, it } from 'vitest';
import { inTemporaryDirectory, writeJson } from './files.mjs';

const url = 'https://git.example/acme/lic';

it.each([
  [undefined, 1, 'has no `repository` field'],
  [
    { type: 'git', url: 'git+https://git.example/other/lic.git' },
    1,
    'names the repository git+https://git.example/other',
  ],
  [{ type: 'git', url: `git+${url}.git` }, 0, ''],
  [url, 0, ''],
])('the repository %j ends the check with %d', { tags: 'slow' }, (repository, status, text) =>
  inTemporaryDirectory(async (cwd) => {
    writeJson(join(cwd, 'package.json'), { repository });
    const script = join(import.meta.dirname, 'check-repository.mjs');
    const result = spawnSync(process.execPath, [script, url], { cwd, encoding: 'utf8' });
    expect(result).toMatchObject({ status, stderr: expect.stringContaining(text) });
  }),
);
