import { execFileSync } from '@lic/support/children';
import { expect, test } from 'vitest';
import { packBindings } from './bindings.mjs';
import { inTemporaryDirectory } from './files.mjs';

test('the archive of each binding has its sources, its README, the changelog and the license', async () => {
  const listings = await inTemporaryDirectory(async (directory) =>
    (await packBindings(directory)).map((path) => execFileSync('tar', ['-tzf', path], { encoding: 'utf8' })),
  );
  for (const [at, source] of ['lic.hpp', 'Lic/Lic.csproj', 'lic.f90'].entries())
    for (const file of [source, 'README.md', 'CHANGELOG.md', 'LICENSE']) expect(listings[at]).toContain(`/${file}\n`);
});
