import { ProxyFallbackDialer } from '@lic/client/internal';
import { askAdmin, connect } from '@lic/common/src/remote/requests.ts';
import { type Access, type KnownServer, transportsWith } from '@lic/common/src/remote/server-list.ts';
import { errorCode, errorMessage } from '@lic/interfaces';
import { verbResults } from '@lic/protocol/internal/api';
import type { Backup } from '@lic/server/src/backup/read-backup.ts';
import { takeBackup } from '@lic/server/src/backup/take-backup.ts';
import { httpProxy } from '@lic/transport-tcp';
import type { VendorRoute } from '../vendor-calls.ts';
import type { TrialOutcome } from './plan-move.ts';

interface WayToHosted {
  readonly addresses: readonly string[];
  readonly access: Access['access'];
  readonly vendorKey: string | readonly string[];
  /** The highest ledger version that all new servers know. */
  readonly ledgerVersionMax?: number | undefined;
}

/** A customer's hosted server, as rank 1 reaches it for the trial and for the backup. */
export class HostedServer {
  readonly #servers: readonly KnownServer[];
  readonly #ways: ProxyFallbackDialer;
  readonly #access: Access;
  readonly #ledgerVersionMax: number | undefined;

  constructor(
    { addresses, access, vendorKey, ledgerVersionMax }: WayToHosted,
    token: string,
    { proxy, isSiteProxy }: VendorRoute,
  ) {
    this.#servers = addresses.map((address) => ({ address, name: '', rank: undefined, token }));
    this.#ledgerVersionMax = ledgerVersionMax;
    this.#ways = new ProxyFallbackDialer(httpProxy(isSiteProxy === true ? undefined : proxy));
    this.#access = { vendorKey, access, transports: this.#ways.over(transportsWith()) };
  }

  /** Asks a server that is still open for the secret's role. Never rejects. */
  async askRole(): Promise<TrialOutcome> {
    try {
      const { result } = await askAdmin(this.#servers, this.#access, { verb: 'me' });
      return { role: verbResults.me.parse(result).role };
    } catch (error) {
      const reason = errorMessage(error).replace(/\.?$/, '.');
      const advice = this.#ways.advice();
      return { code: errorCode(error), message: advice === undefined ? reason : `${reason} ${advice}` };
    }
  }

  async backUpTo(file: string): Promise<Backup> {
    return (await takeBackup(file, this.#servers, this.#access, { ledgerVersionMax: this.#ledgerVersionMax })).backup;
  }

  /** A hosting process that was restarted reports the closed server to the vendor's service only after a connection. */
  async wake(): Promise<void> {
    for (const server of this.#servers) {
      const connection = await connect(server, this.#access).catch(() => undefined);
      if (connection !== undefined) return connection.close();
    }
  }
}
