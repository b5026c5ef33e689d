import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { vendor } from '@lic/support/fake-server';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it, onTestFinished, vi } from 'vitest';
import { printedBy } from '../testing/printed.ts';
import { saveProfile } from './hosted-profiles.ts';
import { findHostedSeats } from './hosted-seats.ts';

/** The URL of a service that says that the seats are being moved. */
async function movingService(): Promise<string> {
  const error = { code: 'NEEDS_CLERK', message: 'The seats are being moved.' };
  const server = createServer((_request, response) => response.writeHead(409).end(JSON.stringify({ error })));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it('a command that fails during a move says that the seats are paused', { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  vi.stubEnv('XDG_STATE_HOME', directory.at('state'));
  onTestFinished(() => void vi.unstubAllEnvs());
  const url = await movingService();
  const record = {
    licenseId: 'H-1',
    licensee: 'Contoso',
    token: 't'.repeat(43),
    issuedAtMs: 0,
    refreshAtMs: 0,
    addresses: ['tls://127.0.0.1:7443'],
    access: { id: 'label.id', secret: 'a'.repeat(43) },
  };
  await saveProfile({ url, vendor: 'acme', vendorKeys: [vendor.publicKey], name: 'ann', secret: 'secret', record });

  const seats = await findHostedSeats({ activation: url }, undefined);
  expect((await seats?.route())?.destination).toMatchObject({ addresses: record.addresses });
  const atExit = process.listeners('exit').at(-1)!;
  process.off('exit', atExit);
  expect((await printedBy(() => atExit(0))).stderr).toBe('');
  const { stderr } = await printedBy(() => atExit(1));
  expect(stderr).toBe('The hosted seats of your profile are paused. The seats are being moved.\n');
});
