import { sh } from '@lic/support/shell';
import { it } from 'vitest';
import { followTutorials } from '../tutorials/tutorial-cases.ts';
import { buildMsMax, releaseDirectory } from './artifacts.ts';

it("the tutorials work as printed with the release's packages", { timeout: buildMsMax }, async () => {
  const release = await releaseDirectory();
  await followTutorials(async (directory) => {
    await sh(`cp '${release}'/{lic-[a-z]*.tgz,add-lic.mjs} .`, directory);
    return { npm_config_prefer_offline: 'true' };
  });
});
