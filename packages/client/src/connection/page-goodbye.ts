import type { Connection } from '@lic/interfaces';
import type { ClientLogic } from '../logic/client-logic.ts';

type Beacon = NonNullable<Connection['beacon']>;

/**
 * Ends the session of a web page over HTTP if no connection has carried the goodbye, since the page may not live to
 * reconnect. Firefox needs this in two cases. It closes a page's connections when a navigation begins, before
 * `pagehide`. And when a site's last tab closes, it may abort one listener, such as the one that closes the client.
 */
export class PageGoodbye {
  /** The beacon of the last connection that the session has used. */
  beacon: Beacon;
  readonly #logic: Pick<ClientLogic, 'goodbye'>;
  readonly #cancelUnload: () => void;

  constructor(logic: Pick<ClientLogic, 'goodbye'>, beacon: Beacon) {
    this.beacon = beacon;
    this.#logic = logic;
    this.#cancelUnload = beacon.onUnload(() => this.#send());
  }

  /** Called after the client has tried to send its goodbye. */
  clientClosed(): void {
    if (!this.#logic.goodbye?.isOut || this.beacon.isConnectionClosed()) this.#send();
    this.#cancelUnload();
  }

  #send(): void {
    const { goodbye } = this.#logic;
    if (goodbye !== undefined) this.beacon.send('/api/v1/goodbye', JSON.stringify(goodbye.fields));
  }
}
