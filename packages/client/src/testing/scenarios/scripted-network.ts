import { once } from 'node:events';
import {
  type CloseKind,
  type CloseReason,
  type Connection,
  type DialOptions,
  LicError,
  type Listener,
  type Runtime,
  type Transport,
} from '@lic/interfaces';
import { decodeClientMessage } from '@lic/protocol';
import { decodeServerMessage } from '@lic/protocol/internal';
import type { Fields, ListenMode, Setup } from './format.ts';
import type { Observations } from './observations.ts';

interface OpenLink {
  readonly server: number;
  readonly closeListeners: ((reason: CloseReason) => void)[];
  receive?: (frame: string) => void;
}

/** The servers of a scenario, as the client's transport. Messages in both directions must match the schemas. */
export class ScriptedNetwork implements Transport {
  readonly schemes = ['tls'];
  readonly #setup: Setup;
  readonly #runtime: Runtime;
  readonly #observations: Observations;
  readonly #modes = new Map<number, ListenMode>();
  readonly #answers = new Map<string, unknown>();
  readonly #links = new Map<number, OpenLink>();
  #dials = 0;

  constructor(setup: Setup, runtime: Runtime, observations: Observations) {
    this.#setup = setup;
    this.#runtime = runtime;
    this.#observations = observations;
  }

  setMode(server: number, mode: ListenMode): void {
    this.#modes.set(server, mode);
  }

  setAnswer(server: number, t: string, message: unknown): void {
    this.#answers.set(`${server} ${t}`, message);
  }

  send(link: number, message: unknown): void {
    const frame = JSON.stringify(this.#observations.resolve(message));
    this.#runtime.setTimer(0, () => {
      decodeServerMessage(frame);
      this.#links.get(link)?.receive?.(frame);
    });
  }

  reset(server: number): void {
    for (const [link, open] of [...this.#links]) if (open.server === server) this.#end(link, 'reset');
  }

  listen(): Promise<Listener> {
    return Promise.reject(new Error('a client does not listen'));
  }

  async dial(address: string, { signal, onAccepted }: DialOptions = {}): Promise<Connection> {
    const server = this.#setup.servers.indexOf(address) + 1;
    const link = ++this.#dials;
    const mode = this.#modes.get(server);
    this.#observations.add({ t: 'dial', server, link });
    if (mode === 'ignore' && signal !== undefined) await once(signal, 'abort');
    signal?.throwIfAborted();
    if (mode !== 'accept') throw new LicError('DIAL_REFUSED', 'The connection was refused.');
    onAccepted?.();
    const open: OpenLink = { server, closeListeners: [] };
    this.#links.set(link, open);
    const hangUp = (orderly: boolean): void => {
      if (this.#links.has(link)) this.#observations.add({ t: 'hangUp', server, link, orderly });
      this.#end(link, 'local');
    };
    return {
      remote: { address, certificateSha256: this.#setup.certificateSha256 },
      send: (frame) => {
        if (this.#links.has(link)) this.#receive({ ...decodeClientMessage(String(frame)), server, link });
        return true;
      },
      onFrame: (receiver) => {
        open.receive = receiver;
      },
      onClose: (listener) => void open.closeListeners.push(listener),
      close: () => hangUp(true),
      abort: () => hangUp(false),
      drained: () => Promise.resolve(),
      setKeepAlive: () => undefined,
    };
  }

  #receive(message: Fields & { readonly t: string; readonly server: number; readonly link: number }): void {
    this.#observations.add(message);
    this.#observations.name('it', message);
    const answer = this.#answers.get(`${message.server} ${message.t}`);
    if (answer) this.send(message.link, answer);
  }

  #end(link: number, kind: CloseKind): void {
    const listeners = this.#links.get(link)?.closeListeners ?? [];
    this.#links.delete(link);
    for (const listener of listeners) this.#runtime.setTimer(0, () => listener({ kind, message: kind }));
  }
}
