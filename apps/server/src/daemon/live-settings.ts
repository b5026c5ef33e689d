import { hostname } from 'node:os';
import { hasHostAndPort, hostIn } from '@lic/common/src/config/address.ts';
import { loadOrMakeAdminToken, randomToken, whyTokenIsRefused } from '@lic/common/src/config/admin-token.ts';
import { asConfigError } from '@lic/common/src/config/as-config-error.ts';
import { wantedSettingsOf } from '@lic/common/src/config/ledger-settings.ts';
import { readTlsFiles } from '@lic/common/src/config/read-credentials.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { loadOrMakeCertificate } from '@lic/common/src/keys/certificate.ts';
import { plugIns } from '@lic/common/src/system/plug-ins.ts';
import type { LedgerSettings } from '@lic/core';
import { parseAddressRanges } from '@lic/core/internal/policy';
import type { TransportFactory } from '@lic/interfaces';
import type { AlertOptions, DirectoryOptions, SignInOptions } from '@lic/server-app';
import { RenewableTls, type TlsSettings } from '@lic/sockets/node';
import { tcp } from '@lic/transport-tcp';
import { ws } from '@lic/transport-ws';
import { readAlerts } from './alerts/read-alerts.ts';
import { type CertificateFiles, readCertificateFiles } from './certificate-files.ts';
import { readDirectory } from './read-directory.ts';
import { readSignIn } from './read-sign-in.ts';

/**
 * Settings that a running server rereads on request: the admin token, its certificate, the web pages that may connect,
 * its alerts, its directory, sign-in, the replicated settings that it wants, and whether it holds upgrades.
 */
export class LiveSettings {
  readonly transports: readonly TransportFactory[];
  readonly #tls: RenewableTls;
  #adminToken: string;
  /** The certificates in use that the configuration names. */
  certificates: readonly CertificateFiles[];
  origins: readonly string[] | undefined;
  alerts: AlertOptions;
  directory: DirectoryOptions | undefined;
  diskFreeMiB: number;
  signIn: SignInOptions | undefined;
  holdUpgrade: boolean;
  wantedSettings: Partial<LedgerSettings>;

  private constructor(
    config: ServerConfig,
    { adminToken, tls, certificates, alerts, directory, signIn }: Awaited<ReturnType<typeof readFiles>>,
  ) {
    this.#adminToken = adminToken;
    this.certificates = certificates;
    this.origins = config.origins;
    this.alerts = alerts;
    this.directory = directory;
    this.diskFreeMiB = config.alerts.diskFreeMiB;
    this.holdUpgrade = config.holdUpgrade;
    this.wantedSettings = wantedSettingsOf(config);
    this.signIn = signIn;
    this.#tls = new RenewableTls(tls);
    const trustedProxies = config.trustedProxies && parseAddressRanges(config.trustedProxies);
    const builtIn = [tcp, ws].map((make) => make({ tls: this.#tls, trustedProxies }));
    this.transports = [...builtIn, ...plugIns().transports];
  }

  /** Throws `CONFIG_INVALID`. */
  static async read(config: ServerConfig): Promise<LiveSettings> {
    return new LiveSettings(config, await readFiles(config));
  }

  get adminToken(): string {
    return this.#adminToken;
  }

  /** Throws like {@link LiveSettings.read}, in which case nothing changes. */
  async reload(config: ServerConfig): Promise<void> {
    const { adminToken, tls, certificates, alerts, directory, signIn } = await readFiles(config);
    this.#tls.renew(tls);
    this.signIn = signIn;
    this.#adminToken = adminToken;
    // The files for etcd are read only at the start.
    const isForEtcd = ({ key }: CertificateFiles): boolean => key === 'consensus.tls';
    this.certificates = [...certificates.filter((files) => !isForEtcd(files)), ...this.certificates.filter(isForEtcd)];
    this.origins = config.origins;
    this.alerts = alerts;
    this.directory = directory;
    this.diskFreeMiB = config.alerts.diskFreeMiB;
    this.holdUpgrade = config.holdUpgrade;
    this.wantedSettings = wantedSettingsOf(config);
  }
}

async function readFiles(config: ServerConfig) {
  return {
    adminToken: await readAdminToken(config),
    tls: await readTls(config),
    certificates: await readCertificateFiles(config),
    signIn: config.signIn && (await readSignIn(config.signIn)),
    alerts: await readAlerts(config.alerts),
    directory: await readDirectory(config.directory),
  };
}

/** A guessable token must not keep the server from granting seats, so one that nobody knows takes its place. */
async function readAdminToken({ data }: ServerConfig): Promise<string> {
  const token = await asConfigError('data', data, 'a writable directory', loadOrMakeAdminToken(data));
  return (await whyTokenIsRefused(data)) === undefined ? token : randomToken();
}

/** Whether the server keeps a self-signed certificate in its data directory. */
export function usesOwnCertificate({ tls, listen }: ServerConfig): boolean {
  return tls === undefined && listen.some((address) => /^(tls|wss):/.test(address));
}

/** Empty if no address uses TLS. */
async function readTls(config: ServerConfig): Promise<TlsSettings> {
  const { tls, listen: addresses, data } = config;
  if (tls === undefined) {
    if (!usesOwnCertificate(config)) return {};
    const making = loadOrMakeCertificate(data, localHostNames(addresses));
    return {
      listen: await asConfigError('data', data, 'a directory with a valid tls.pem, or without one', making),
    };
  }
  return readConfiguredTls(tls);
}

/** Reads the files of the key `tls`. Throws `CONFIG_INVALID`. */
export async function readConfiguredTls(tls: NonNullable<ServerConfig['tls']>): Promise<TlsSettings> {
  const { ca, ...listen } = await readTlsFiles('tls', tls);
  return { listen, dial: ca === undefined ? {} : { ca } };
}

/** The names and IP addresses that clients may use for a server bound to these addresses. */
function localHostNames(addresses: readonly string[]): readonly string[] {
  const bound = addresses.filter(hasHostAndPort).map(hostIn);
  const named = bound.filter((host) => host !== '0.0.0.0' && host !== '::');
  return [...new Set([hostname(), 'localhost', '127.0.0.1', '::1', ...named])];
}
