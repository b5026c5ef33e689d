import { type CloseReason, type Connection, type PeerChannel, type PeerLink, silentLogger } from '@lic/interfaces';
import { decodeClientMessage } from '@lic/protocol';
import type { LeaderView } from '../../cluster/replica/leader-view.ts';
import type { ClientLink, RelayedBy } from '../clients/client-link.ts';
import { Relays, type RelaysParts } from './relays.ts';

type LinkEndReason = Parameters<Parameters<PeerLink['onClose']>[0]>[0];

/** One end of a link between two servers, in one process. */
export class TestPeerLink implements PeerLink {
  readonly bootId = 'boot';
  readonly peer: string;
  /** It accepts no frame after the one that fills it. */
  isFull = false;
  /** The sizes of all frames that it has accepted, bytes. */
  readonly sent: Uint8Array[] = [];
  other: TestPeerLink | undefined;
  #receiver: ((frame: Uint8Array) => void) | undefined;
  readonly #onClose: ((end: LinkEndReason) => void)[] = [];
  #onDrained: (() => void)[] = [];

  constructor(peer: string) {
    this.peer = peer;
  }

  send(frame: Uint8Array): boolean {
    this.sent.push(frame);
    this.other?.receive(frame);
    return !this.isFull;
  }

  drained(): Promise<void> {
    return this.isFull ? new Promise((resolve) => this.#onDrained.push(resolve)) : Promise.resolve();
  }

  /** It accepts frames again. */
  drain(): void {
    this.isFull = false;
    for (const resolve of this.#onDrained.splice(0)) resolve();
  }

  onFrame(receiver: (frame: Uint8Array) => void): void {
    this.#receiver = receiver;
  }

  onClose(listener: (end: LinkEndReason) => void): void {
    this.#onClose.push(listener);
  }

  end(): void {
    for (const listener of this.#onClose.splice(0)) listener({ kind: 'reset', message: 'cut' });
  }

  receive(frame: Uint8Array): void {
    this.#receiver?.(frame);
  }
}

/** A client of the standby, with the messages that it received. */
export interface TestClient extends ClientLink {
  readonly received: string[];
}

export function testClient(id: number, mayBeRelayed = true): TestClient {
  const received: string[] = [];
  return {
    received,
    id,
    address: 'test',
    limitKey: 'test',
    remote: `test://client-${id}`,
    protocol: 2,
    challenge: undefined,
    relayedBy: undefined,
    mayBeRelayed,
    isEncrypted: false,
    isOpen: true,
    end: undefined,
    beginSession() {},
    send: (message) => void received.push(JSON.stringify(message)),
    sendText: (text) => void received.push(text),
    sendRelayed: (text) => void received.push(text),
    notify() {},
    close() {},
  };
}

/** A relayed client, as the leader sees it. */
export interface TestServed {
  readonly connection: Connection;
  readonly relayedBy: RelayedBy;
  /** The messages that came, by kind. */
  readonly received: string[];
  readonly ends: CloseReason[];
}

/** A standby and a leader, joined by one link. */
export interface TestRelays {
  readonly standby: Relays;
  readonly control: Relays;
  /** From the standby, and to it. */
  readonly up: TestPeerLink;
  readonly down: TestPeerLink;
  readonly served: TestServed[];
  /** Clients whose relay has ended although they are still connected. */
  readonly ended: ClientLink[];
}

export function makeRelays({ hasHolderFields = true } = {}): TestRelays {
  const [up, down] = [new TestPeerLink('control'), new TestPeerLink('standby')];
  up.other = down;
  down.other = up;
  const served: TestServed[] = [];
  const ended: ClientLink[] = [];
  const parts = {
    logger: silentLogger,
    onEnded: (client: ClientLink) => void ended.push(client),
    accept(connection: Connection, relayedBy: RelayedBy): void {
      const received: string[] = [];
      const ends: CloseReason[] = [];
      connection.onFrame((frame) => received.push(decodeClientMessage(String(frame)).t));
      connection.onClose((reason) => ends.push(reason));
      served.push({ connection, relayedBy, received, ends });
    },
  };
  const status = (state: LeaderView['state']): RelaysParts['status'] => ({
    view: () => ({ state, term: 1, leader: 'control', trouble: null }),
    isServing: state === 'in-control',
    hasHolderFields: hasHolderFields && state === 'in-control',
    onChange() {},
    changed() {},
  });
  const standby = new Relays({ ...parts, peers: over(up), status: status('standby') });
  const control = new Relays({ ...parts, peers: over(down), status: status('in-control') });
  return { standby, control, up, down, served, ended };
}

/** A network of that link alone. */
function over(link: TestPeerLink): RelaysParts['peers'] {
  const channel: PeerChannel = { onLink: (listener) => listener(link) };
  return { channel: () => channel };
}
