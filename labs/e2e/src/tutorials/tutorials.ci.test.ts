// @module-tag long
import { join } from 'node:path';
import { sh } from '@lic/support/shell';
import { it } from 'vitest';
import { packPackages } from './install-packages.ts';
import { followTutorials } from './tutorial-cases.ts';

it("a vendor's first hour and the move from FlexNet work as printed", { timeout: 900_000 }, () =>
  followTutorials(async (directory) => {
    await packPackages(['@lic/client', '@lic/transport-tcp', '@lic/server'], directory);
    // With the third-party dependencies installed already, the page's command needs no registry.
    const cache = join(directory, '.cache');
    await sh(`npm init -y && npm install --offline --no-audit --ignore-scripts --cache='${cache}' ./*.tar`, directory);
    return { npm_config_offline: 'true', npm_config_cache: cache };
  }),
);
