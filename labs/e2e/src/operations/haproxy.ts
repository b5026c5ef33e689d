import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { makeCertificate } from '@lic/common/src/keys/certificate.ts';
import { runtime } from '@lic/runtime';
import type { Tunnel } from '@lic/sockets/node';
import { freeBasePort } from '@lic/support/free-ports';
import { askHttp } from '@lic/support/http-client';
import { startProxy, withValues } from '@lic/support/proxy-programs';
import type { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { block } from './page.ts';

/** A proxy that runs, with its ports on 127.0.0.1. */
interface RunningProxy extends AsyncDisposable {
  readonly products: number;
  readonly browsers: number;
}

/** HAProxy, with its statistics. */
export interface RunningHaproxy extends RunningProxy {
  /** The HTTP status of the last check for products, of each server that has answered. Waits for that many. */
  checks(running?: number): Promise<number[]>;
}

/** Connects from an address of this machine, and like a firewall lets only one port be reached. */
export const only =
  (open: number, localAddress: string): Tunnel =>
  async ({ address: { port } }) => {
    if (port !== open) throw new Error('blocked');
    const socket = connect({ host: '127.0.0.1', port, localAddress });
    await once(socket, 'connect');
    return socket;
  };

/** Free ports for a proxy. */
export async function freePorts(): Promise<Pick<RunningProxy, 'products' | 'browsers'>> {
  const products = await freeBasePort();
  return { products, browsers: products + 1 };
}

/** Writes `site.pem`, and `servers.pem` from these data directories. Returns the site's certificate. */
export async function writeCertificates(directory: TemporaryDirectory, data: readonly string[]): Promise<Buffer> {
  const site = await makeCertificate(['127.0.0.1'], runtime.now());
  await writeFile(directory.at('site.pem'), site.cert + site.key);
  const own = await Promise.all(data.map((one) => readFile(join(one, 'tls.pem'))));
  await writeFile(directory.at('servers.pem'), own.map((pem) => new X509Certificate(pem).toString()).join(''));
  return Buffer.from(site.cert);
}

/** Starts the manual's HAProxy, with these `changes`, before servers whose `tls` ports are `serverPorts`. */
export async function startManualHaproxy(
  directory: TemporaryDirectory,
  serverPorts: readonly number[],
  changes: Readonly<Record<string, string>> = {},
): Promise<RunningHaproxy> {
  const ports = await freePorts();
  const servers = serverPorts.flatMap((port, at) => [
    [`lic${at + 1}.example.com:7411 port 7412`, `127.0.0.1:${port} port ${port + 1}`],
    [`lic${at + 1}.example.com:7412`, `127.0.0.1:${port + 1}`],
  ]);
  const config = withValues(withValues(block('haproxy'), changes), {
    ...Object.fromEntries(servers),
    'bind :7411': `bind 127.0.0.1:${ports.products}`,
    'bind :443': `bind 127.0.0.1:${ports.browsers}`,
    '/etc/lic-proxy': directory.path,
  });
  const stats = `listen stats\n  mode http\n  bind 127.0.0.1:${ports.products + 10}\n  stats uri /\n`;
  const proxy = await startProxy('haproxy', { directory, config: config + stats, port: ports.browsers });
  let seen: unknown;
  const checks = (running = 3) =>
    until(
      'the checks of HAProxy',
      async () => {
        const { body } = await askHttp(`http://127.0.0.1:${ports.products + 10}/;csv`);
        seen = String(body).match(/^products,lic.*/gm);
        const found = [...String(body).matchAll(/^products,lic\d,.*?L7\w+,(\d+)/gm)].map(([, status]) =>
          Number(status),
        );
        return found.length === running && found;
      },
      { seen: () => seen },
    );
  return { ...ports, ...proxy, checks };
}
