// A server keeps running while an upgrade removes the files that it was started from.

import { cp, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { lic, licCommand } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { loneServer, run } from './lone-server.ts';

/** Starts a server from copies of Node and `lic`, removes some of them, and asks it for a report. */
async function reportWithout(...removed: readonly string[]) {
  await using site = await TemporaryDirectory.make();
  await cp(process.execPath, site.at('node/node'));
  for (const name of ['bin', 'dist'])
    await cp(join(dirname(lic), '..', name), site.at('command', name), { recursive: true });
  const { access, start } = await loneServer(site);
  await using server = await start([site.at('node/node'), site.at('command/bin/lic.js')]);
  for (const name of removed) await rm(site.at(name), { recursive: true });
  const report = await run(licCommand, 'report', '--no-verify', ...access);
  expect(await run(licCommand, 'run', ...access, '--feature', 'compare', '--', 'true')).toMatchObject({ code: 0 });
  await server.stop('SIGTERM');
  return report;
}

it.skipIf(process.platform !== 'linux')('reports after its Node was removed (needs Linux)', async () => {
  expect(await reportWithout('node')).toMatchObject({ code: 0 });
});

it('asks for a restart after lic was removed too', async () => {
  expect(await reportWithout('node', 'command')).toEqual({
    code: 1,
    output: expect.stringMatching(/was removed or replaced.*needs a restart/),
  });
});
