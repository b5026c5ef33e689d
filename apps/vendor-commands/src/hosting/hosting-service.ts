import { hostname, tmpdir } from 'node:os';
import { resolve } from 'node:path';
import type { rangesOf } from '@lic/common/src/config/address-ranges.ts';
import { type Certificate, loadOrMakeCertificate, makeCertificate } from '@lic/common/src/keys/certificate.ts';
import { productVersion } from '@lic/common/src/system/product-version.ts';
import { isWritableDirectory, temporaryRoots } from '@lic/common/src/system/temporary-directories.ts';
import { consoleFiles } from '@lic/console';
import { type HostingOptions, startHosting } from '@lic/hosting';
import { serveRequests } from '@lic/hosting/internal';
import { httpApi } from '@lic/http-api';
import type { Connection, Logger } from '@lic/interfaces';
import { boundedLogger, networkOf } from '@lic/overload/internal';
import { runtime } from '@lic/runtime';
import type { TlsSettings } from '@lic/sockets/node';
import { tls } from '@lic/transport-tcp';
import { ws } from '@lic/transport-ws';
import type { HostingSecret } from '@lic/vendor/internal/hosting';
import { monitoringPort } from './monitoring-port.ts';
import { officePulls } from './office-pulls.ts';
import { isDatabase, openStorage } from './open-storage.ts';
import { tlsWithHttps } from './seats-port.ts';
import { sharedReaderProcess } from './shared-reader-process.ts';

type AddressRanges = ReturnType<typeof rangesOf>;

interface HostingSettings extends Pick<HostingOptions, 'usageKeepDays' | 'usageDailyBytes' | 'origins'> {
  readonly officeUrl: string;
  readonly secret: HostingSecret;
  /** A directory, or a database's URL. */
  readonly data: string;
  /** `HOST:PORT` for clients. */
  readonly listen: string;
  /** `HOST:PORT` for `/health` and `/metrics`. */
  readonly httpListen?: string | undefined;
  /** The vendor's certificate, which browsers trust. With it, the port for clients also serves the consoles. */
  readonly vendorTls?: TlsSettings | undefined;
  /** When that certificate expires, for the metrics. */
  readonly certificateExpiresAtMs?: (() => number | undefined) | undefined;
  readonly trustedProxies?: AddressRanges | undefined;
  readonly metricsReaders?: AddressRanges | undefined;
  readonly isRestored?: boolean | undefined;
  readonly logger: Logger;
}

/** A hosting process with its storage and its ports. Disposing of it is a graceful stop. */
export interface HostingService extends AsyncDisposable {
  readonly address: string;
  /** The directory's absolute path, or the database's URL without credentials. */
  readonly data: string;
  readonly httpUrl: string | undefined;
}

/** Opens the storage, and serves its customers. If a step fails, the earlier ones are undone. */
export async function openHostingService(settings: HostingSettings): Promise<HostingService> {
  const { officeUrl, secret, data, vendorTls, trustedProxies, isRestored, usageKeepDays, usageDailyBytes } = settings;
  const context = { runtime, logger: boundedLogger(settings.logger, runtime) };
  const opened: (() => Promise<void>)[] = [];
  const close = async (): Promise<void> => {
    for (const closeOne of opened.splice(0).reverse()) await closeOne();
  };
  try {
    const { storage, openInbox } = await openStorage(data, { ...context, isRestored });
    opened.push(() => storage.close());
    const addressing = { trustedProxies, limitKeyOf: networkOf };
    const sockets = { tls: vendorTls ?? { listen: await ownCertificate(data) }, ...addressing };
    const sendPull = officePulls(officeUrl, secret);
    const directory = temporaryRoots().find(isWritableDirectory) ?? tmpdir();
    const reports = { startProcess: sharedReaderProcess, directory };
    const hosting = await startHosting({
      ...context,
      storage,
      secret,
      sendPull,
      reports,
      usageKeepDays,
      usageDailyBytes,
      origins: settings.origins,
      version: productVersion,
    });
    opened.push(() => hosting.stop());
    const requests = serveRequests(await openInbox(), { ...context, handle: hosting.maintain });
    opened.push(() => requests.close());

    const transport = (vendorTls === undefined ? tls(sockets) : tlsWithHttps(sockets))(context);
    const api = httpApi({ version: productVersion, assets: consoleFiles, hasProbes: false, limitKeyOf: networkOf });
    const clients = await transport.listen(`tls://${settings.listen}`, {
      onConnection: hosting.accept,
      onRequest: vendorTls && hosting.serveConsoles(api),
      expectsFloods: true,
    });
    opened.push(() => clients.close());
    hosting.watch(clients);
    const place = isDatabase(data) ? storage.name : resolve(data);
    const service = { address: clients.address, data: place, [Symbol.asyncDispose]: close };
    if (settings.httpListen === undefined) return { ...service, httpUrl: undefined };

    const http = await ws(addressing)(context).listen(`ws://${settings.httpListen}`, {
      onRequest: monitoringPort(hosting, settings),
      onConnection: (webSocket: Connection) => webSocket.abort(),
    });
    opened.push(() => http.close());
    return { ...service, httpUrl: http.address.replace(/^ws/, 'http') };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Each customer's server signs whichever certificate its process has, so processes need not share or keep one. */
function ownCertificate(data: string): Promise<Certificate> {
  return isDatabase(data) ? makeCertificate([hostname()], runtime.now()) : loadOrMakeCertificate(data, [hostname()]);
}
