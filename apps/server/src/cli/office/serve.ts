import { createSecureContext } from 'node:tls';
import { type LicenseSigner, parseAddressRanges } from '@lic/core';
import { errorMessage, type Logger } from '@lic/interfaces';
import { isLoopback } from '@lic/interfaces/internal';
import { runtime } from '@lic/runtime';
import { RenewableTls, type TlsSettings } from '@lic/sockets/node';
import { ws } from '@lic/transport-ws';
import { Office } from '@lic/vendor';
import { OfficeService } from '@lic/vendor/service';
import { hostIn, isBindable } from '../../config/address.ts';
import { createPinoLogger } from '../../daemon/logging/pino-logger.ts';
import { exitSoon } from '../../daemon/thread-pool.ts';
import { readPem } from '../../files/read-file.ts';
import { signerOf } from '../../keys/vendor-signer.ts';
import { backgroundOutput } from '../../output/background-output.ts';
import { plain, print } from '../../output/print.ts';
import { untilInterrupted } from '../../system/interrupted.ts';
import { productVersion } from '../../system/product-version.ts';
import { hasTerminal } from '../../system/terminal.ts';
import { usageError } from '../../system/usage-error.ts';
import type { OfficeOptions } from './office.ts';

/** Options of `lic office serve`. */
export interface ServeOptions extends OfficeOptions {
  readonly listen: string;
  readonly key: readonly string[];
  readonly signer?: readonly string[];
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly trustedProxy?: readonly string[];
  readonly metricsFrom?: readonly string[];
  readonly restored?: boolean;
  readonly json?: boolean;
}

/** A signer that hangs would keep the office's lock from the clerks. */
const signerMsMax = 20_000;

/** `lic office serve`: runs until SIGTERM or SIGINT, or until its terminal closes. SIGHUP rereads the certificate. */
export async function serve(options: ServeOptions): Promise<number> {
  const tls = new RenewableTls(await readTls(options));
  const hasTls = tls.listen !== undefined;
  const address = addressOf(options, hasTls);
  const trustedProxies = rangesOf('--trusted-proxy', options.trustedProxy ?? ['127.0.0.0/8', '::1']);
  const metricsReaders = options.metricsFrom && rangesOf('--metrics-from', options.metricsFrom);
  const office = new Office(options.office);
  office.directory.assertExists();
  const signers = await signersOf(options);
  const logger = createPinoLogger('info', backgroundOutput(2));
  const settings = { signers, logger, metricsReaders, version: productVersion, isRestored: options.restored };
  await using service = await OfficeService.open(office, settings);
  using interrupted = untilInterrupted({ signals: ['SIGTERM', 'SIGINT', 'SIGBREAK'] });
  const hadTerminal = hasTerminal();
  process.on('SIGHUP', () => {
    if (hadTerminal && !hasTerminal()) process.emit('SIGTERM', 'SIGTERM');
    else if (hasTls) void renew(tls, options, logger);
  });
  const listener = await ws({ tls, trustedProxies })({ runtime, logger }).listen(address, {
    onRequest: service.handle,
    onConnection: (webSocket) => webSocket.abort(),
  });
  const url = listener.address.replace(/^ws/, 'http');
  if (options.json === true) print(JSON.stringify({ ready: true, pid: process.pid, url }));
  else print(`Serving the office's keys at ${url}`);
  logger.info('the service stops', { signal: await interrupted.first });
  await service.close();
  await listener.close();
  // Clients that don't close their connections would keep the process alive.
  return await exitSoon(0, runtime);
}

function addressOf({ listen, trustedProxy }: ServeOptions, hasTls: boolean): string {
  const address = `${hasTls ? 'wss' : 'ws'}://${listen}`;
  if (!isBindable(address)) throw usageError(`--listen needs HOST:PORT, such as 127.0.0.1:8080, not ${plain(listen)}.`);
  if (hasTls || trustedProxy !== undefined || isLoopback(hostIn(address))) return address;
  throw usageError(
    `Keys would reach ${listen} without TLS. Add --tls-cert and --tls-key, or name your HTTPS proxy with --trusted-proxy.`,
  );
}

function rangesOf(option: string, texts: readonly string[]) {
  const ranges = parseAddressRanges(texts);
  if (ranges === undefined) throw usageError(`${option} needs an IP address, or a range such as 10.0.0.0/8.`);
  return ranges;
}

async function signersOf({ key: keys, signer: commands = [] }: ServeOptions): Promise<LicenseSigner[]> {
  if (commands.length > keys.length) throw usageError('Each --signer needs its public key as -k, in the same order.');
  const signers: LicenseSigner[] = [];
  for (const [at, key] of keys.entries()) signers.push(await signerOf({ key, signer: commands[at] }, signerMsMax));
  return signers;
}

async function readTls({ tlsCert, tlsKey }: ServeOptions): Promise<TlsSettings> {
  if (tlsCert === undefined && tlsKey === undefined) return {};
  if (tlsCert === undefined || tlsKey === undefined) throw usageError('--tls-cert and --tls-key need each other.');
  // The HTTP client of Windows 10 has no TLS 1.3.
  const listen = { cert: await readPem(tlsCert), key: await readPem(tlsKey), minVersion: 'TLSv1.2' } as const;
  try {
    createSecureContext(listen);
  } catch (error) {
    throw usageError(`${tlsCert} and ${tlsKey} are not a certificate and its key in PEM: ${errorMessage(error)}`);
  }
  return { listen };
}

async function renew(tls: RenewableTls, options: ServeOptions, logger: Logger): Promise<void> {
  try {
    tls.renew(await readTls(options));
    logger.info('the certificate was reread');
  } catch (error) {
    logger.error('the old certificate stays in use', { reason: errorMessage(error) });
  }
}
