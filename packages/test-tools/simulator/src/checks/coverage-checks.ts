import type { Grant } from '@lic/client';
import type { GrantView, Ledger } from '@lic/core';
import type { Frame, TransportFactory } from '@lic/interfaces';
import { decodeServerMessage } from '@lic/protocol/internal';
import type { FirstApplied } from './log-checks.ts';
import type { Fail } from './violation.ts';

/** Seats that the log has given to a host. */
interface Given {
  readonly index: number;
  readonly licenseHash: string | null;
  readonly isBorrow: boolean;
  /** The pool had more seats in use than the license: they were shared or lingering since a larger one. */
  readonly isBeyondLicense: boolean;
}

/** No client refuses or ends a rightful grant (guarantee C1 Covered grants). */
export class CoverageChecks {
  readonly #fail: Fail;
  /** Keyed by client, which is also the name of its host. */
  readonly #given = new Map<string, Given[]>();
  /** Keyed by client: the licenses that servers have shown to it. */
  readonly #shown = new Map<string, Set<string | null>>();
  readonly #active = new Set<string>();
  #index = 0;
  #installIndex = 0;

  constructor(fail: Fail) {
    this.#fail = fail;
  }

  applied({ index, result, ledger }: FirstApplied): void {
    this.#index = index;
    for (const event of result.events) {
      if (event.kind === 'licenseInstalled') this.#installIndex = index;
      if (event.kind === 'ending' || event.kind === 'ended') this.#active.delete(event.grant.id);
      if (event.kind !== 'granted' && event.kind !== 'borrowed') continue;
      const { grant } = event;
      const { licenseHash } = ledger.summary();
      const given = this.#given.get(grant.host) ?? [];
      given.push({ index, licenseHash, isBorrow: event.kind === 'borrowed', isBeyondLicense: isBeyond(ledger, grant) });
      this.#given.set(grant.host, given);
      this.#active.add(grant.id);
    }
  }

  /** Notes the welcomes that a client gets over this transport. */
  watch(client: string, factory: TransportFactory): TransportFactory {
    const shown = new Set<string | null>();
    this.#shown.set(client, shown);
    const note = (frame: Frame): void => {
      const message = typeof frame === 'string' && frame.includes('"welcome"') ? decodeServerMessage(frame) : undefined;
      if (message?.t === 'welcome') shown.add(message.licenseHash);
    };
    return (context) => {
      const transport = factory(context);
      const dial = transport.dial.bind(transport);
      transport.dial = async (address, options) => {
        const connection = await dial(address, options);
        const onFrame = connection.onFrame.bind(connection);
        connection.onFrame = (receiver) =>
          onFrame((frame) => {
            note(frame);
            receiver(frame);
          });
        return connection;
      };
      return transport;
    };
  }

  /**
   * Called when a client asks for seats. Returns the function to call if it refuses the answer. That is allowed only
   * where no license that it could know covers the seats. A borrow token has only the license of the time at which it
   * is signed.
   */
  asked(client: string): (message: string) => void {
    const sinceIndex = this.#index;
    const isExcused = ({ index, licenseHash, isBorrow, isBeyondLicense }: Given): boolean =>
      index > sinceIndex &&
      (isBorrow ? this.#installIndex > index : isBeyondLicense || this.#shown.get(client)?.has(licenseHash) !== true);
    return (message) => {
      if (this.#given.get(client)?.some(isExcused) !== true)
        this.#fail('C1', `${client} refused a rightful grant: ${message}`);
    };
  }

  /** Follows a grant that a client has accepted. */
  granted(client: string, grant: Grant): void {
    grant.on('ended', ({ code, note }) => {
      if ((code === 'expired' || code === 'removed') && this.#active.has(grant.id))
        this.#fail('C1', `${client} ended ${grant.id} as ${code}, which the servers did not: ${note}`);
    });
  }
}

function isBeyond(ledger: Ledger, grant: GrantView): boolean {
  const { feature, version } = grant.takes ?? grant;
  const pool = ledger.pools().find((one) => one.feature === feature && one.version === version);
  return pool !== undefined && pool.count !== 'uncounted' && pool.inUse > pool.count + (pool.overdraft ?? 0);
}
