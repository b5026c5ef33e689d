import { readFile } from 'node:fs/promises';
import { adminTokenPath } from '@lic/common/src/config/admin-token.ts';
import { localAddress } from '@lic/common/src/config/server-addresses.ts';
import { readServerConfig, type ServerConfig } from '@lic/common/src/config/server-config.ts';
import { type IdentityFile, readIdentity, readVendorKey } from '@lic/common/src/keys/key-files.ts';
import { askAdmin, connect } from '@lic/common/src/remote/requests.ts';
import { type KnownServer, transportsWith } from '@lic/common/src/remote/server-list.ts';
import { isServerTooOld } from '@lic/common/src/remote/server-release.ts';
import { typedCommand } from '@lic/common/src/system/own-command.ts';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import type { AdminRequest, StatusReport } from '@lic/protocol';
import type { VerbResult } from '@lic/protocol/internal/api';
import { vendorKeyPath } from '@lic/server/src/site/local-site.ts';

/** The server of a configuration on this machine, which is asked with its own admin token. */
export class OwnServer {
  readonly path: string;
  readonly config: ServerConfig;
  readonly identity: IdentityFile;
  readonly vendorKeys: readonly string[];

  private constructor(path: string, config: ServerConfig, identity: IdentityFile, vendorKeys: readonly string[]) {
    this.path = path;
    this.config = config;
    this.identity = identity;
    this.vendorKeys = vendorKeys;
  }

  static async of(path: string): Promise<OwnServer> {
    const config = await readServerConfig(path);
    const vendorKeys = await Promise.all(config.vendorKey.map(readVendorKey));
    return new OwnServer(path, config, await readIdentity(config.identity), vendorKeys);
  }

  /** Undefined if the server does not answer. Throws `SERVER_TOO_OLD`. */
  async status(): Promise<StatusReport | undefined> {
    try {
      await using connection = await connect(await this.#known(), this.#access());
      return connection.welcome.server.key === this.identity.publicKey ? await connection.status() : undefined;
    } catch (error) {
      if (isServerTooOld(error)) throw error;
      return undefined;
    }
  }

  async ask<Request extends AdminRequest>(request: Request) {
    const { message, result } = await askAdmin([await this.#known()], this.#access(), request);
    return { message, result: result as VerbResult<Request['verb']> };
  }

  /** An administrative command for this server, as whoever can read its files would type it. */
  commandLine(...words: readonly string[]): string {
    const { listen, data } = this.config;
    const access = ['--servers', localAddress(listen[0] ?? ''), '--vendor-key', vendorKeyPath(this.path)];
    return [typedCommand(), ...[...words, ...access, '--token-file', adminTokenPath(data)].map(quoted)].join(' ');
  }

  #access() {
    return { vendorKey: this.vendorKeys, transports: transportsWith() };
  }

  async #known(): Promise<KnownServer> {
    const token = await readFile(adminTokenPath(this.config.data), 'utf8').catch(() => undefined);
    return { address: localAddress(this.config.listen[0] ?? ''), name: '', rank: undefined, token: token?.trim() };
  }
}
