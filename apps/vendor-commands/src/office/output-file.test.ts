import { readdirSync } from 'node:fs';
import { fixedModes } from '@lic/support/fixed-modes';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { writeOutput } from './output-file.ts';

it.skipIf(process.platform === 'win32')('a file system without permissions takes no private output', async () => {
  await using directory = await TemporaryDirectory.make();
  using _ = await fixedModes(0o755);
  await expect(writeOutput(directory.at('export.csv'), 'keys', 'private')).rejects.toMatchObject({
    code: 'SECRET_PATH_UNSAFE',
  });
  await writeOutput(directory.at('acme.lic'), 'license');
  expect(readdirSync(directory.path)).toEqual(['acme.lic']);
});
