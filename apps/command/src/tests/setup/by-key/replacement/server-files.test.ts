import { mkdir, writeFile } from 'node:fs/promises';
import { localServers } from '@lic/server/src/site/local-site.ts';
import { inspectServer } from '@lic/setup/src/by-key/replacement/server-files.ts';
import { expect, it } from 'vitest';
import { compare, InProcessTriad } from '../../../../testing/in-process-triad.ts';

it("inspects a server whose directory record can't be read", { tags: 'slow' }, async () => {
  await using site = await InProcessTriad.configured([compare], {}, { isSingle: true });
  await mkdir(site.at(1, 'data'), { recursive: true });
  await writeFile(site.at(1, 'data/log'), 'not a directory');
  const [local] = await localServers(site.at(1, 'config.yaml'));
  expect(await inspectServer(local!)).toMatchObject({ hasLedger: false, storedInstance: undefined });
});
