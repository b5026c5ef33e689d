import { hostIn, isBindable } from '@lic/common/src/config/address.ts';
import { rangesOf } from '@lic/common/src/config/address-ranges.ts';
import { readCertificate } from '@lic/common/src/keys/certificate-files.ts';
import { signerOf } from '@lic/common/src/keys/vendor-signer.ts';
import { backgroundOutput } from '@lic/common/src/output/background-output.ts';
import { withPriority } from '@lic/common/src/output/journal.ts';
import { plain, print } from '@lic/common/src/output/print.ts';
import { asInvoker } from '@lic/common/src/system/as-owner.ts';
import { untilInterrupted } from '@lic/common/src/system/interrupted.ts';
import { productVersion } from '@lic/common/src/system/product-version.ts';
import { notifyReady } from '@lic/common/src/system/readiness.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import type { LicenseSigner } from '@lic/core';
import type { HttpHandler } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { isLoopback } from '@lic/runtime/internal/addresses';
import { CertificateWatch } from '@lic/server/src/daemon/certificate-watch.ts';
import { createPinoLogger } from '@lic/server/src/daemon/logging/pino-logger.ts';
import { exitSoon } from '@lic/server/src/daemon/thread-pool.ts';
import { RenewableTls, type TlsSettings } from '@lic/sockets/node';
import { ws } from '@lic/transport-ws';
import { OfficeService } from '@lic/vendor/service';
import { catalogName } from '@lic/vendor/store';
import { type DemoAccess, demoText, makeDemo } from './demo.ts';
import { openOffice, type SecretOptions } from './open-office.ts';
import { assertNotService } from './staff-api.ts';
import { readStaffSignIn, type SignInFlags } from './staff-sign-in.ts';

/** Options of `lic office serve`. */
export interface ServeOptions extends SecretOptions, SignInFlags {
  readonly listen: string;
  readonly key?: readonly string[];
  readonly signer?: readonly string[];
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly trustedProxy?: readonly string[];
  readonly metricsFrom?: readonly string[];
  readonly metricsListen?: string;
  readonly restored?: boolean;
  readonly demo?: boolean;
  readonly json?: boolean;
}

/** A signer that hangs would keep the office's lock from the clerks. */
const signerMsMax = 20_000;

/** `lic office serve`: runs until SIGTERM or SIGINT, or until its terminal closes. SIGHUP rereads the certificate. */
export async function serve(options: ServeOptions): Promise<number> {
  if (options.demo !== true) return serveOffice(options);
  for (const listen of [options.listen, options.staffListen])
    if (isBindable(`ws://${listen}`) && !isLoopback(hostIn(`ws://${listen}`)))
      throw usageError('The demo can listen only on loopback addresses, such as 127.0.0.1:8080.');
  // A signal must not kill the process while it fills the directory, which would then stay.
  using interrupted = untilInterrupted();
  const { office, keyFile, access } = await makeDemo();
  return await serveOffice({ ...options, office, secret: undefined, key: [keyFile] }, { access, interrupted });
}

async function serveOffice(
  options: ServeOptions,
  demo?: { readonly access: DemoAccess; readonly interrupted: ReturnType<typeof untilInterrupted> },
): Promise<number> {
  assertNotService(options.office, 'serve');
  if (options.key === undefined) throw usageError("Specify the vendor's key with -k, or try the service with --demo.");
  const signIn = await readStaffSignIn(options);
  const tls = new RenewableTls(await readTls(options));
  const hasTls = tls.listen !== undefined;
  const isProtected = hasTls || options.trustedProxy !== undefined;
  const address = addressOf('--listen', options.listen, { hasTls, isProtected });
  const staffAddress =
    options.staffListen === undefined
      ? undefined
      : addressOf('--staff-listen', options.staffListen, { hasTls, isProtected });
  const metricsAddress = options.metricsListen === undefined ? undefined : metricsAddressOf(options.metricsListen);
  const trustedProxies = rangesOf('--trusted-proxy', options.trustedProxy ?? ['127.0.0.0/8', '::1']);
  const metricsReaders = options.metricsFrom && rangesOf('--metrics-from', options.metricsFrom);
  const office = await openOffice(options);
  await using store = office.store;
  // A missing office is reported before somebody types a passphrase. The catalog may have git's conflict markers.
  await store.read(catalogName);
  const signers = await signersOf(options);
  const log = backgroundOutput(2);
  const logger = createPinoLogger('info', { write: (line) => log.write(withPriority(line)) });
  using certificate = new CertificateWatch(tls, { runtime, logger, read: () => readTls(options) });
  const settings = {
    signers,
    logger,
    signIn,
    metricsReaders,
    version: productVersion,
    isRestored: options.restored,
    certificateExpiresAtMs: certificate.expiresAtMs,
  };
  await using service = await OfficeService.open(office, settings);
  const reload = (): void => (hasTls ? void certificate.reread() : undefined);
  using interrupted = demo?.interrupted ?? untilInterrupted({ reload });
  const listeners: { close(): Promise<void> }[] = [];
  const closeListeners = async (): Promise<void> =>
    void (await Promise.all(listeners.splice(0).map((one) => one.close())));
  // The first listener must not keep the process alive if the second can't listen.
  await using _ = { [Symbol.asyncDispose]: closeListeners };
  // The process may be root while it binds a port, so requests wait for the last one.
  let early: (() => void)[] | undefined = [];
  const listen = async (at: string, handle: HttpHandler): Promise<string> => {
    const onRequest: HttpHandler = (exchange) => (early ? void early.push(() => handle(exchange)) : handle(exchange));
    const transport = ws({ tls, trustedProxies })({ runtime, logger });
    const listener = await asInvoker(() =>
      transport.listen(at, { onRequest, onConnection: (webSocket) => webSocket.abort() }),
    );
    listeners.push(listener);
    return listener.address.replace(/^ws/, 'http');
  };
  const url = await listen(address, service.handle);
  const staffUrl = staffAddress && (await listen(staffAddress, service.handleStaff));
  const metricsUrl = metricsAddress && `${await listen(metricsAddress, service.handleMetrics)}/metrics`;
  for (const answer of early) answer();
  early = undefined;
  await using hosting = demo && (await (await import('./demo-hosting.ts')).hostDemo(office, url, logger));
  const access = demo && { ...demo.access, hostedKey: hosting?.hostedKey, adminSecret: hosting?.adminSecret };
  if (options.json === true)
    print(JSON.stringify({ ready: true, pid: process.pid, url, staffUrl, metricsUrl, ...access }));
  else announce({ url, staffUrl, metricsUrl }, access);
  notifyReady(logger.warn);
  logger.info('the service is stopping', { signal: await interrupted.first });
  await hosting?.[Symbol.asyncDispose]();
  await service.close();
  await closeListeners();
  await store.close();
  // Clients that don't close their connections would keep the process alive.
  return await exitSoon(0, runtime);
}

interface ServedUrls {
  readonly url: string;
  readonly staffUrl: string | undefined;
  readonly metricsUrl: string | undefined;
}

function announce({ url, staffUrl, metricsUrl }: ServedUrls, demo: DemoAccess | undefined): void {
  const lines = [
    `Serving license activation at ${url}`,
    staffUrl && `The staff URL is ${staffUrl}`,
    metricsUrl && `The metrics are at ${metricsUrl}`,
    demo && demoText(demo, url),
  ];
  print(lines.filter((line) => line !== undefined).join('\n'));
}

function addressOf(
  option: string,
  listen: string,
  { hasTls, isProtected }: Record<'hasTls' | 'isProtected', boolean>,
): string {
  const address = `${hasTls ? 'wss' : 'ws'}://${listen}`;
  if (!isBindable(address))
    throw usageError(`${option} must be HOST:PORT, such as 127.0.0.1:8080, not ${plain(listen)}.`);
  if (isProtected || isLoopback(hostIn(address))) return address;
  throw usageError(
    `Refusing to listen on ${listen} without TLS, because customers' license keys would be sent unencrypted. Add --tls-cert and --tls-key, or specify your HTTPS proxy with --trusted-proxy.`,
  );
}

function metricsAddressOf(listen: string): string {
  const address = addressOf('--metrics-listen', listen, { hasTls: false, isProtected: true });
  if (isLoopback(hostIn(address))) return address;
  throw usageError(
    '--metrics-listen must be a loopback address, such as 127.0.0.1:9464. For Prometheus on another machine, use --metrics-from.',
  );
}

async function signersOf({ key: keys = [], signer: commands = [] }: ServeOptions): Promise<LicenseSigner[]> {
  if (commands.length > keys.length)
    throw usageError(
      'Each --signer requires its public key, specified with -k. List the keys in the same order as the signers.',
    );
  const signers: LicenseSigner[] = [];
  for (const [at, key] of keys.entries()) signers.push(await signerOf({ key, signer: commands[at] }, signerMsMax));
  return signers;
}

async function readTls(options: ServeOptions): Promise<TlsSettings> {
  const certificate = await readCertificate(options);
  // The HTTP client of Windows 10 has no TLS 1.3.
  return { listen: certificate && { ...certificate, minVersion: 'TLSv1.2' } };
}
