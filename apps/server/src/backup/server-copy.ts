import type { ServerConnection } from '@lic/client';
import { connect, unwrapped } from '@lic/common/src/remote/requests.ts';
import type { Access, KnownServer } from '@lic/common/src/remote/server-list.ts';
import type { VerbResult } from '@lic/protocol/internal/api';
import type { UsageCopy } from './copy-usage.ts';
import { readCommittedPage } from './usage-pages.ts';

/** The usage record of a running server. It connects when it is first read. */
export class ServerCopy implements UsageCopy {
  readonly server: string;
  readonly #known: KnownServer;
  readonly #access: Access;
  #connection: ServerConnection | undefined;

  constructor(known: KnownServer, access: Access) {
    this.server = known.name || known.address;
    this.#known = known;
    this.#access = access;
  }

  async read(from: number): Promise<VerbResult<'usage'>> {
    try {
      this.#connection ??= await connect(this.#known, this.#access);
      return await readCommittedPage(this.#connection, this.#known.token ?? '', from);
    } catch (error) {
      throw unwrapped(error);
    }
  }

  close(): void {
    this.#connection?.close();
  }
}
