// The commands that need stopped servers, beside servers whose ports accept connections but never answer.
import { once } from 'node:events';
import { existsSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { adminTokenPath } from '@lic/common/src/config/admin-token.ts';
import { checkNotRunning } from '@lic/setup/src/triad/triad-directory.ts';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { compare, InProcessTriad } from '../../../testing/in-process-triad.ts';
import { lic } from '../../../testing/lic.ts';

const timeout = 120_000;

async function stalledAt(...ports: readonly number[]): Promise<Disposable> {
  const sockets: Socket[] = [];
  const servers = ports.map((port) =>
    createServer((socket) => sockets.push(socket.on('error', () => {}))).listen(port, '127.0.0.1'),
  );
  await Promise.all(servers.map((server) => once(server, 'listening')));
  return {
    [Symbol.dispose]() {
      for (const server of servers) server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

const refusal = (code: string, text: string) => ({
  code: 1,
  stderr: expect.stringMatching(new RegExp(`${text}.*${code}`, 's')),
});

/** Sends a command to the third server alone, once that has noticed a stalled server, so that only it can refuse. */
async function askThird(site: InProcessTriad, ...command: readonly string[]) {
  await until('a stalled server is noticed', async () =>
    JSON.stringify(await site.server(3).status()).includes('are accepted, but get no response'),
  );
  const access = ['--vendor-key', site.vendorKey, '--token-file', adminTokenPath(site.at(3, 'data'))];
  return lic(...command, '--servers', site.addresses[2]!, ...access);
}

it('nothing is recovered or restored while two servers are stalled', { timeout }, async () => {
  await using site = await InProcessTriad.start([compare]);
  const [file, data] = [site.folder.at('backup.gz'), site.at(3, 'data')];
  const restore = () => lic('restore', file, '-c', site.at(3, 'config.yaml'), '--yes');
  expect(await site.lic('backup', file)).toMatchObject({ code: 0 });
  await Promise.all([site.stop(1), site.stop(2)]);
  {
    using _stalled = await stalledAt(site.port(1), site.port(2));
    await until('the quorum is lost', async () => !(await site.server(3).status()).quorum);
    const byCommand = await site.lic('recover', 'lic3', '--yes');
    const byServer = await askThird(site, 'recover', 'lic3', '--yes');
    expect(byCommand).toMatchObject(refusal('RECOVER_NOT_POSSIBLE', "accept connections but don't respond"));
    expect(byServer).toMatchObject(refusal('RECOVER_NOT_POSSIBLE', 'accept connections from lic3'));

    await site.stop(3);
    rmSync(data, { recursive: true });
    const [restored] = await Promise.all([
      restore(),
      expect(checkNotRunning(site.folder.path, [{ rank: 1, name: 'lic1' }])).rejects.toThrow('already running'),
    ]);
    expect(restored).toMatchObject(refusal('RESTORE_NOT_POSSIBLE', 'may still grant seats: lic1, lic2'));
    expect(existsSync(data)).toBe(false);
  }
  expect(await restore()).toMatchObject({ code: 0 });
});

it('two servers form no triad while the third is stalled', { timeout }, async () => {
  await using site = await InProcessTriad.configured([compare]);
  using _stalled = await stalledAt(site.port(1));
  await Promise.all([site.start(2), site.start(3)]);
  const byCommand = await site.lic('form');
  const byServer = await askThird(site, 'form');
  expect(byCommand).toMatchObject(refusal('FORM_NOT_POSSIBLE', "accept connections but don't respond"));
  expect(byServer).toMatchObject(refusal('FORM_NOT_POSSIBLE', 'accept connections from lic3'));
});
