import { join } from 'node:path';
import { productVersion } from '@lic/server/src/system/product-version.ts';
import { it } from 'vitest';
import { followTutorials } from '../tutorials/tutorial-cases.ts';
import { buildMsMax, releaseDirectory } from './artifacts.ts';

it("the tutorials work as printed with the release's package", { timeout: buildMsMax }, async () => {
  await followTutorials(join(await releaseDirectory(), `lic-${productVersion}.tgz`));
});
