// The package has been upgraded, but the machine's server still runs its former release.
import { readFile, writeFile } from 'node:fs/promises';
import { OwnServer } from '@lic/setup/src/by-key/own-server.ts';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { InProcessTriad } from '../testing/in-process-triad.ts';
import { lic } from '../testing/lic.ts';
import { type OlderRelease, olderServer, reportOfOlderRelease } from '../testing/older-server.ts';

let triad: InProcessTriad;

beforeAll(async () => {
  const features = [{ name: 'compare', version: '12.0', count: 1 }];
  triad = await InProcessTriad.start(features, {}, { isSingle: true, origin: 'tcp://127.0.0.1' });
});

afterAll(() => triad[Symbol.asyncDispose]());

/** Points the server's configuration at an older server until the test ends, and returns the configuration's path. */
async function configOf(release: OlderRelease): Promise<string> {
  const server = await olderServer(triad, release);
  const path = triad.at(1, 'config.yaml');
  const text = await readFile(path, 'utf8');
  onTestFinished(async () => {
    await writeFile(path, text);
    await server[Symbol.asyncDispose]();
  });
  await writeFile(path, text.replaceAll(triad.addresses[0]!, server.address));
  return path;
}

it('does not take the server for stopped, which would make lic setup start a second one', async () => {
  const server = await OwnServer.of(await configOf({ report: reportOfOlderRelease }));
  await expect(server.status()).rejects.toMatchObject({ code: 'SERVER_TOO_OLD' });
});

it('starts no triad on its directory', async () => {
  await configOf({ report: reportOfOlderRelease });
  expect(await triad.lic('triad')).toMatchObject({ code: 1, stderr: expect.stringContaining('ALREADY_RUNNING') });
});

it('passes lic serve --check, which precedes the restart', async () => {
  const checked = await lic('serve', '--check', '-c', await configOf({ report: reportOfOlderRelease }));
  expect(checked).toMatchObject({ code: 0 });
});

it('restores no backup beside a server that is too old for the handshake', async () => {
  const backup = triad.folder.at('backup.gz');
  expect(await triad.lic('backup', backup)).toMatchObject({ code: 0 });
  const config = await configOf({ welcomeLacks: ['challenge'] });
  await writeFile(config, (await readFile(config, 'utf8')).replace(/^data: .*/m, 'data: restored'));
  const restored = await lic('restore', backup, '-c', config, '--yes');
  expect(restored).toMatchObject({ code: 1, stderr: expect.stringContaining('SERVER_TOO_OLD') });
});
