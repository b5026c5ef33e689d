import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { LicError, type Logger } from '@lic/interfaces';
import { type Office, Sales } from '@lic/vendor';
import { runCall } from '@lic/vendor/internal';
import { parseHostingSecret } from '@lic/vendor/internal/hosting';
import { catalogName } from '@lic/vendor/store';
import { openHostingService } from '../hosting/hosting-service.ts';

/** The hosting process of a demo. */
interface DemoHosting extends AsyncDisposable {
  /** The license key of its customer. */
  readonly hostedKey: string;
  /** The secret of that customer's first administrator. */
  readonly adminSecret: string | undefined;
}

/** Starts a hosting process beside a demo's office, whose service is at `officeUrl`, and sells hosted seats on it. */
export async function hostDemo(office: Office, officeUrl: string, logger: Logger): Promise<DemoHosting> {
  const catalogPath = join(office.directory.path, catalogName);
  const catalog = await readFile(catalogPath, 'utf8');
  const hostAt = (address: string) => writeFile(catalogPath, `${catalog}\nhosting: { addresses: ["${address}"] }\n`);

  // The office has a hosting secret only if its catalog has an address, and the free port is not known yet.
  await hostAt('tls://127.0.0.1:7443');
  const clerk = { name: 'demo', role: 'admin' } as const;
  const answer = await runCall('hostingSecret', {}, { office, clerk, order: (...args) => office.issue(...args) });
  const secret = parseHostingSecret(answer.secret);
  if (secret === undefined) throw new LicError('INTERNAL', 'The demo office did not return a valid hosting secret.');

  const data = join(dirname(office.directory.path), 'seats');
  const service = await openHostingService({ officeUrl, secret, data, listen: '127.0.0.1:0', logger });
  try {
    await hostAt(service.address);
    const sale = { customer: 'yachts', licensee: 'Example Yachts', products: { studio: 2 }, for: '1y', hosted: true };
    const { key, adminSecret } = await new Sales(office).sell(sale);
    return { hostedKey: key, adminSecret, [Symbol.asyncDispose]: () => service[Symbol.asyncDispose]() };
  } catch (error) {
    await service[Symbol.asyncDispose]();
    throw error;
  }
}
