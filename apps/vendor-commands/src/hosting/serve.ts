import { checkedVendorUrl } from '@lic/client/internal';
import { isBindable } from '@lic/common/src/config/address.ts';
import { rangesOf } from '@lic/common/src/config/address-ranges.ts';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readText } from '@lic/common/src/files/read-file.ts';
import { type CertificateFiles, readCertificate } from '@lic/common/src/keys/certificate-files.ts';
import { backgroundOutput } from '@lic/common/src/output/background-output.ts';
import { withPriority } from '@lic/common/src/output/journal.ts';
import { plain, print } from '@lic/common/src/output/print.ts';
import { untilInterrupted } from '@lic/common/src/system/interrupted.ts';
import { notifyReady } from '@lic/common/src/system/readiness.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { pastedSecret } from '@lic/core/internal';
import { errorMessage } from '@lic/interfaces';
import { originExpected, originFrom } from '@lic/protocol/internal/api';
import { runtime } from '@lic/runtime';
import { ignoreSecret } from '@lic/runtime/internal/files';
import { CertificateWatch } from '@lic/server/src/daemon/certificate-watch.ts';
import { createPinoLogger } from '@lic/server/src/daemon/logging/pino-logger.ts';
import { exitSoon } from '@lic/server/src/daemon/thread-pool.ts';
import { RenewableTls, type TlsSettings } from '@lic/sockets/node';
import { type HostingSecret, parseHostingSecret } from '@lic/vendor/internal/hosting';
import { type HostingService, openHostingService } from './hosting-service.ts';
import { isDatabase } from './open-storage.ts';

/** Options of `lic hosting serve`. */
interface ServeOptions extends CertificateFiles {
  readonly officeUrl: string;
  readonly secret: string;
  readonly data: string;
  readonly listen: string;
  readonly httpListen?: string;
  readonly trustedProxy?: readonly string[];
  readonly origin?: readonly string[];
  readonly metricsFrom?: readonly string[];
  readonly usageKeepDays?: number;
  readonly usageDailyMb?: number;
  readonly restored?: boolean;
  readonly json?: boolean;
}

/** `lic hosting serve`: runs until SIGTERM or SIGINT, or until its terminal closes. SIGHUP rereads the certificate. */
export async function serve(options: ServeOptions): Promise<number> {
  const readTls = async (): Promise<TlsSettings> => ({ listen: await readCertificate(options) });
  const tls = new RenewableTls(await readTls());
  const settings = {
    officeUrl: officeUrlOf(options.officeUrl),
    listen: checkedListen('--listen', options.listen),
    httpListen: options.httpListen === undefined ? undefined : checkedListen('--http-listen', options.httpListen),
    trustedProxies: options.trustedProxy && rangesOf('--trusted-proxy', options.trustedProxy),
    metricsReaders: options.metricsFrom && rangesOf('--metrics-from', options.metricsFrom),
    origins: options.origin?.map(checkedOrigin),
    secret: await readSecret(options.secret),
    vendorTls: tls.listen && tls,
    data: options.data,
    usageKeepDays: options.usageKeepDays,
    usageDailyBytes: options.usageDailyMb === undefined ? undefined : options.usageDailyMb * 1e6,
    isRestored: options.restored,
  };
  const log = backgroundOutput(2);
  const logger = createPinoLogger('info', { write: (line) => log.write(withPriority(line)) });
  using certificate = new CertificateWatch(tls, { runtime, logger, read: readTls });
  const reload = (): void => (tls.listen === undefined ? undefined : void certificate.reread());
  using interrupted = untilInterrupted({ reload });
  {
    await using service = await openHostingService({
      ...settings,
      logger,
      certificateExpiresAtMs: certificate.expiresAtMs,
    });
    const { address, httpUrl, data } = service;
    if (options.json === true) print(JSON.stringify({ ready: true, pid: process.pid, address, httpUrl, data }));
    else announce(service, tls.listen !== undefined);
    notifyReady(logger.warn);
    logger.info('the hosting process is stopping', { signal: await interrupted.first });
  }
  // Clients that don't close their connections would keep the process alive.
  return await exitSoon(0, runtime);
}

function announce({ address, httpUrl, data }: HostingService, hasConsoles: boolean): void {
  print(`Serving hosted seats${hasConsoles ? ' and their consoles' : ''} at ${address}`);
  const place = isDatabase(data) ? `the database ${data}` : `the directory ${data}, for this process only`;
  print(plain(`The customers' data is in ${place}`));
  if (httpUrl !== undefined) print(`The health check is at ${httpUrl}/health, and the metrics are at /metrics`);
}

function officeUrlOf(text: string): string {
  try {
    return checkedVendorUrl(text.trim());
  } catch (error) {
    throw usageError(`--office-url: ${errorMessage(error)}`);
  }
}

function checkedListen(option: string, listen: string): string {
  if (isBindable(`tls://${listen}`)) return listen;
  throw usageError(`${option} must be HOST:PORT, such as 127.0.0.1:7443, not ${plain(listen)}.`);
}

function checkedOrigin(text: string): string {
  const origin = originFrom(text);
  if (origin !== undefined) return origin;
  throw usageError(`--origin ${plain(text)}: ${originExpected}.`);
}

async function readSecret(path: string): Promise<HostingSecret> {
  const secret = parseHostingSecret(pastedSecret(await readText(path, fileKinds.hostingSecret)));
  await ignoreSecret(path);
  if (secret !== undefined) return secret;
  throw usageError(`${plain(path)} is not a hosting secret. Create one with lic office hosting-secret -o FILE.`);
}
