import { hostname } from 'node:os';
import type { HostingSecret } from '@lic/core/internal';
import { startHosting } from '@lic/hosting';
import { serveRequests } from '@lic/hosting/internal';
import type { Connection, Logger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { tls } from '@lic/transport-tcp';
import { ws } from '@lic/transport-ws';
import { boundedLogger } from '@lic/vendor/internal';
import type { rangesOf } from '../../config/address-ranges.ts';
import { loadOrMakeCertificate, makeCertificate } from '../../keys/certificate.ts';
import { productVersion } from '../../system/product-version.ts';
import { monitoringPort } from './monitoring-port.ts';
import { officePulls } from './office-pulls.ts';
import { isDatabase, openStorage } from './open-storage.ts';

type AddressRanges = ReturnType<typeof rangesOf>;

interface HostingSettings {
  readonly officeUrl: string;
  readonly secret: HostingSecret;
  /** A directory, or a database's URL. */
  readonly data: string;
  /** `HOST:PORT` for clients. */
  readonly listen: string;
  /** `HOST:PORT` for `/health` and `/metrics`. */
  readonly httpListen?: string | undefined;
  readonly trustedProxies?: AddressRanges | undefined;
  readonly metricsReaders?: AddressRanges | undefined;
  readonly isRestored?: boolean | undefined;
  readonly logger: Logger;
}

/** A hosting process with its storage and its ports. Disposing of it is a graceful stop. */
interface HostingService extends AsyncDisposable {
  readonly address: string;
  readonly httpUrl: string | undefined;
}

/** Opens the storage, and serves its customers. If a step fails, the earlier ones are undone. */
export async function openHostingService(settings: HostingSettings): Promise<HostingService> {
  const { officeUrl, secret, data, trustedProxies, isRestored } = settings;
  const context = { runtime, logger: boundedLogger(settings.logger, runtime) };
  const opened: (() => Promise<void>)[] = [];
  const close = async (): Promise<void> => {
    for (const closeOne of opened.splice(0).reverse()) await closeOne();
  };
  try {
    const { storage, openInbox } = await openStorage(data, { ...context, isRestored });
    opened.push(() => storage.close());
    // Each customer's server signs whichever certificate its process has, so processes need not share or keep one.
    const certificate = isDatabase(data)
      ? await makeCertificate([hostname()], runtime.now())
      : await loadOrMakeCertificate(data, [hostname()]);
    const sendPull = officePulls(officeUrl, secret);
    const hosting = await startHosting({ ...context, storage, secret, sendPull, version: productVersion });
    opened.push(() => hosting.stop());
    const requests = serveRequests(await openInbox(), { ...context, handle: hosting.maintain });
    opened.push(() => requests.close());

    const transport = tls({ tls: { listen: certificate }, trustedProxies })(context);
    const clients = await transport.listen(`tls://${settings.listen}`, {
      onConnection: hosting.accept,
      expectsFloods: true,
    });
    opened.push(() => clients.close());
    hosting.watch(clients);
    if (settings.httpListen === undefined)
      return { address: clients.address, httpUrl: undefined, [Symbol.asyncDispose]: close };

    const http = await ws()(context).listen(`ws://${settings.httpListen}`, {
      onRequest: monitoringPort(hosting, settings.metricsReaders),
      onConnection: (webSocket: Connection) => webSocket.abort(),
    });
    opened.push(() => http.close());
    return { address: clients.address, httpUrl: http.address.replace(/^ws/, 'http'), [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
}
