import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer, type RequestListener, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type Runtime, silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { ws } from '@lic/transport-ws';
import { Office, Sales } from '@lic/vendor';
import { OfficeService } from '@lic/vendor/service';
import { onTestFinished } from 'vitest';
import { desktop, vendor } from './desktop.ts';

/** Listens on loopback during the running test. Returns the port. */
export async function listening(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

/** A desktop whose user has bought a key, and the vendor's real service behind a reverse proxy, the `front`. */
export async function desktopWithKey(clock: Pick<Runtime, 'now'> = runtime) {
  const desk = await desktop();
  const office = await Office.create(desk.home.at('office'), {
    vendor: 'acme',
    runtime: { ...runtime, now: () => clock.now() },
  });
  const products = { cad: { features: [{ name: 'cad', version: '1.0' }] } };
  await writeFile(desk.home.at('office/catalog.yaml'), JSON.stringify({ vendor: 'acme', products }));
  const { key } = await new Sales(office).sell({
    customer: 'ann',
    licensee: 'Ann',
    products: { cad: 2 },
    for: '1y',
    machines: 1,
  });
  const service = await OfficeService.open(office, { signers: [vendor.privateKeyPem], version: '0.0.0' });
  const listener = await ws()({ runtime, logger: silentLogger }).listen('ws://127.0.0.1:0', {
    onConnection: () => {},
    onRequest: service.handle,
  });
  onTestFinished(() => listener.close().then(() => service.close()));
  const forward: RequestListener = (near, response) => {
    const { method, headers, url } = near;
    const far = request(`${listener.address.replace('ws:', 'http:')}${url}`, { method, headers, agent: false });
    near.pipe(far).on('error', () => response.destroy());
    far.on('response', (answer) => answer.pipe(response.writeHead(answer.statusCode!, answer.headers)));
  };
  const front = createServer(forward);
  return { ...desk, key, forward, front, activation: `http://127.0.0.1:${await listening(front)}` };
}
