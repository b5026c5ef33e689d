import { type CheckoutOptions, type Client, createClient, type Grant } from '@lic/client';
import { errorCode, type TransportFactory } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import type { VirtualRuntime } from '@lic/testkit';
import { type BalancerName, balancerNames, type ClientPath } from './balancers.ts';
import type { SetbackKind } from './full-disk-exception.ts';
import type { EnteredKey } from './key-model.ts';
import { type Customer, feature, leaseMs, vendorKey } from './office.ts';

/** Who is told what happens to users. */
export interface UserObserver {
  onGranted(user: User): void;
  /** The user's checkout was denied or refused because of its key. */
  onKeyDenied(user: User, code: string): void;
  /** An administrator has ended the user's grant. */
  onRemoved(user: User): void;
  /** The user has lost a seat or a place in the queue. */
  onSetback(user: User, kind: SetbackKind, what: string): void;
  /** The client has left the queue, because it found no server within the default `controlWaitMs`. */
  onGaveUp(user: User): void;
  /** A checkout that was in the queue has failed with `BUSY`. */
  onBusyQueuer(user: User): void;
  /** The client has reported a place in the queue. `fall` says how it is worse than the last one, if it is. */
  onPlaced(user: User, fall: string | undefined): void;
}

interface UserParts {
  readonly runtime: VirtualRuntime;
  readonly customer: Customer;
  readonly key: EnteredKey;
  /** The true time at which the user comes. */
  readonly sinceMs: number;
  readonly transport: TransportFactory;
  readonly path: ClientPath;
  readonly preferred: BalancerName;
  /** Whether its calls look for a server for a whole lease, instead of the default 10 s. */
  readonly isPatient: boolean;
  readonly observer: UserObserver;
}

/** One run of a product with the real client, which checks out one seat. */
export class User {
  readonly name: string;
  readonly customer: Customer;
  readonly runtime: VirtualRuntime;
  readonly key: EnteredKey;
  readonly sinceMs: number;
  readonly client: Client;
  readonly path: ClientPath;
  grant: Grant | undefined;
  /** The last place in the queue that the client has reported. */
  position: number | undefined;
  /** Whether the client has made a new connection since it reported that place. */
  hasReconnected = false;
  readonly #observer: UserObserver;
  readonly #isPatient: boolean;
  #isLeaving = false;

  constructor({ runtime, customer, key, sinceMs, transport, path, preferred, isPatient, observer }: UserParts) {
    this.name = runtime.name;
    this.customer = customer;
    this.key = key;
    this.sinceMs = sinceMs;
    this.runtime = runtime;
    this.path = path;
    this.#observer = observer;
    this.#isPatient = isPatient;
    const balancers = [preferred, ...balancerNames.filter((name) => name !== preferred)];
    this.client = createClient({
      runtime,
      vendorKey,
      servers: balancers.map((name) => `mem://${name}:1`),
      transports: [transport],
      access: key === 'licenseKey' ? customer.access : key.access,
      // A personal key replaces the user's name, so the host identifies this run in the usage record.
      identity: { user: this.name, host: this.name },
      booking: false,
      ...(isPatient && { controlWaitMs: leaseMs }),
    });
    this.client.on('connected', () => {
      this.hasReconnected = true;
    });
    this.client.on('serverRefused', ({ code }) => {
      if (code === 'ACCESS_REFUSED' && key !== 'licenseKey') observer.onKeyDenied(this, code);
    });
  }

  /** Whether the product believes that it may use its seat. */
  get holds(): boolean {
    return this.runtime.isAlive && this.grant?.holds === true;
  }

  /** Resolves to `granted`, or to the code of the error. */
  async checkout({ queues } = { queues: false }): Promise<string> {
    try {
      // Until a server opens for checkouts, a new request has no place yet, and every client reports the first.
      const onQueued: CheckoutOptions['onQueued'] = ({ position, opensInMs }) => {
        if (opensInMs === undefined) this.#moveTo(position);
        else this.#losePlace();
      };
      this.grant = await this.client.checkout(feature, queues ? { wait: dayMs, onQueued } : {});
    } catch (error) {
      const code = errorCode(error) ?? 'failed';
      if (code.startsWith('KEY_')) this.#observer.onKeyDenied(this, code);
      else if (this.position !== undefined) this.#leaveQueue(code);
      return code;
    }
    this.grant.on('lost', () => this.#setBack('lost', 'reports lost'));
    this.grant.on('ended', ({ code }) => {
      if (code === 'removed') this.#observer.onRemoved(this);
      else if (code === 'reclaimed') this.#setBack('reclaimed', 'has lost its seat: reclaimed');
      else if (code !== 'checkedIn') this.#setBack('other', `has lost its seat: ${code}`);
    });
    this.#observer.onGranted(this);
    return 'granted';
  }

  /** Closes the client, and ends its process. */
  async leave(): Promise<void> {
    this.#isLeaving = true;
    await this.client.close();
    this.runtime.kill();
  }

  #moveTo(position: number): void {
    const hasFallen = this.position !== undefined && position > this.position && this.#isPresent;
    this.#observer.onPlaced(this, hasFallen ? `has fallen from place ${this.position} to ${position}` : undefined);
    this.position = position;
    this.hasReconnected = false;
  }

  #losePlace(): void {
    if (this.position !== undefined)
      this.#setBack('other', 'has lost its place in the queue, and waits for checkouts to open');
    this.position = undefined;
  }

  #leaveQueue(code: string): void {
    const hasFoundNoServer = code === 'NO_SERVER' || code === 'NO_QUORUM';
    if (hasFoundNoServer && !this.#isPatient) this.#observer.onGaveUp(this);
    else if (code === 'BUSY') this.#observer.onBusyQueuer(this);
    else this.#setBack(hasFoundNoServer ? 'foundNoServer' : 'other', `has lost its place in the queue: ${code}`);
  }

  #setBack(kind: SetbackKind, what: string): void {
    if (this.#isPresent) this.#observer.onSetback(this, kind, what);
  }

  get #isPresent(): boolean {
    return !this.#isLeaving && this.runtime.isAlive;
  }
}
