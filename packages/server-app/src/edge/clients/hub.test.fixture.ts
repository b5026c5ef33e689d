import type { CloseReason, Connection, Frame } from '@lic/interfaces';
import { silentLogger } from '@lic/interfaces';
import type { ClientMessage, WelcomeMessage } from '@lic/protocol';
import { decodeServerMessage, type ServerMessage } from '@lic/protocol/internal';
import type { VirtualRuntime } from '@lic/testkit';
import type { LimitedOptions } from '../client-limits.ts';
import { ClientHub } from './client-hub.ts';
import type { ClientLink } from './client-link.ts';
import { ConnectionCounts } from './connection-counts.ts';

/** A connection whose other end is the test. */
export class TestConnection implements Connection {
  readonly remote = { address: 'test://client' };
  readonly sent: ServerMessage[] = [];
  closed: CloseReason | undefined;
  #receiver: ((frame: Frame) => void) | undefined;
  readonly #closeListeners: ((reason: CloseReason) => void)[] = [];

  send(frame: Frame): boolean {
    this.sent.push(decodeServerMessage(String(frame)));
    return true;
  }

  async drained(): Promise<void> {}

  onFrame(receiver: (frame: Frame) => void): void {
    this.#receiver = receiver;
  }

  onClose(listener: (reason: CloseReason) => void): void {
    this.#closeListeners.push(listener);
  }

  /** Frames that are on their way still arrive: the end is reported only by {@link TestConnection.end}. */
  close(): void {
    this.closed ??= { kind: 'local', message: 'closed' };
  }

  abort(): void {
    this.close();
  }

  setKeepAlive(): void {}

  /** Sends a message as the client. */
  receive(frame: Frame): void {
    this.#receiver?.(frame);
  }

  end(kind: CloseReason['kind']): void {
    this.closed = { kind, message: kind };
    for (const listener of this.#closeListeners) listener(this.closed);
  }
}

/** A hub with everything that it has passed to the server. */
export interface TestHub {
  readonly hub: ClientHub;
  readonly counts: ConnectionCounts;
  readonly limits: { clientLimits?: LimitedOptions['clientLimits'] };
  readonly messages: { readonly link: ClientLink; readonly message: ClientMessage }[];
  readonly ends: { readonly link: ClientLink; readonly reason: CloseReason }[];
  readonly peers: Connection[];
  /** Greets clients. A test may replace it with one that fails. */
  welcome: () => Promise<WelcomeMessage>;
  /** Settles when the server has answered the messages. */
  answered: Promise<void> | undefined;
  /** An additional handler of each message. */
  onMessage?: (link: ClientLink) => void;
  connect(): TestConnection;
}

/** The public key of the only administrator behind the hub. */
export const adminKey = 'ed25519:admin';

/** The hello of a client. */
export const hello = JSON.stringify({
  t: 'hello',
  protocol: { min: 1, max: 1 },
  nonce: 'A'.repeat(43),
  agent: 'test',
});

const welcome: WelcomeMessage = {
  t: 'welcome',
  challenge: 'c'.repeat(43),
  protocol: 1,
  nonce: 'A'.repeat(43),
  server: { key: 'k', name: 'primary', rank: 1 },
  instance: null,
  bootId: 'b',
  licenseHash: null,
  state: 'standby',
  term: 1,
  control: null,
  servers: [],
  settings: { repeatAfterMs: 250, leaseMs: 60_000 },
  signature: 's',
};

export function makeHub(runtime: VirtualRuntime, limitKeyOf = (address: string) => address): TestHub {
  const limits: TestHub['limits'] = {};
  const counts = new ConnectionCounts(() => true);
  const test: TestHub = {
    counts,
    limits,
    messages: [],
    ends: [],
    peers: [],
    welcome: async () => welcome,
    answered: undefined,
    hub: new ClientHub({
      runtime,
      logger: silentLogger,
      limits,
      limitKeyOf,
      pages: { rightOf: () => 'administer' },
      counts,
      isStormExpected: () => false,
      servesSessions: () => true,
      parking: { isActive: false, park: () => {} },
      handlers: {
        welcome: () => test.welcome(),
        greeted: () => {},
        mayBeLong: (sender) => sender.key === adminKey,
        message: (link, message) => {
          test.messages.push({ link, message });
          test.onMessage?.(link);
          return test.answered;
        },
        denied: () => {},
        closed: (link, reason) => void test.ends.push({ link, reason }),
      },
      acceptPeer: (connection) => void test.peers.push(connection),
    }),
    connect() {
      const connection = new TestConnection();
      test.hub.accept(connection);
      return connection;
    },
  };
  return test;
}
