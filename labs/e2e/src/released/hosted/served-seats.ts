import { readFile } from 'node:fs/promises';
import { type Client, connectTo, createClient, type ServerConnection } from '@lic/client';
import type { ActivatingClient } from '@lic/client/node';
import { lic } from '@lic/command/src/testing/lic.ts';
import { keyIdOf } from '@lic/core';
import { silentLogger, type TransportFactory } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { askHttp } from '@lic/support/http-client';
import type { TemporaryDirectory } from '@lic/support/temporary-directory';
import { tls } from '@lic/transport-tcp';
import { ws } from '@lic/transport-ws';
import { parseHostingSecret } from '@lic/vendor/internal/hosting';
import { OfficeService } from '@lic/vendor/service';
import { openHostingService } from '@lic/vendor-commands/src/hosting/hosting-service.ts';
import { openOffice } from '@lic/vendor-commands/src/office/open-office.ts';
import { expect, onTestFinished, vi } from 'vitest';
import { type SampledRelease, today } from '../releases.ts';
import { activationOf, openDesktop } from '../sales.ts';
import { unpackSample } from '../sample.ts';
import type { StoreKind } from '../stores.ts';
import type { HostedAnswers, HostedSale } from './hosted-sample.ts';

/** How long the upgrade or the restore has taken. That is less than a lease, so the holders still have their seats. */
const outageMs = 120_000;

/** A restored store is a copy that the vendor has put back. One that is in place is what an upgrade finds. */
export type Arrival = 'restored' | 'inPlace';

/** Makes the copy of a sample's office or seats ready for use, and resolves to its path or URL. */
export type OpenStore = (copy: TemporaryDirectory, name: 'office' | 'seats', arrival: Arrival) => Promise<string>;

/** What a release has stored in one kind of store, and how to open it. */
export interface HostedSample {
  readonly release: SampledRelease;
  readonly kind: StoreKind;
  readonly openStore: OpenStore;
}

/** What {@link ServedSeats.start} has opened. */
interface Opened {
  readonly answers: HostedAnswers;
  readonly copy: TemporaryDirectory;
  readonly vendorKey: string;
  /** The paths or URLs of the stores. */
  readonly office: string;
  readonly seats: string;
  readonly officeUrl: string;
  readonly address: string;
  readonly network: { isOfficeReachable: boolean };
}

/** Today's office service and hosting process on a copy of a sample's `hosted/`, just after the sample was written. */
export class ServedSeats {
  readonly answers: HostedAnswers;
  readonly copy: TemporaryDirectory;
  readonly vendorKey: string;
  readonly #opened: Opened;

  private constructor(opened: Opened) {
    this.answers = opened.answers;
    this.copy = opened.copy;
    this.vendorKey = opened.vendorKey;
    this.#opened = opened;
  }

  /** Serves the sample until the test ends. The office is always in place, and `arrival` concerns the seats. */
  static async start({ release, kind, openStore }: HostedSample, arrival: Arrival): Promise<ServedSeats> {
    // These callbacks run in reverse order.
    const copy = await unpackSample(release, `hosted/${kind}`);
    onTestFinished(async () => {
      vi.useRealTimers();
      vi.unstubAllEnvs();
      vi.restoreAllMocks();
      await copy[Symbol.asyncDispose]();
    });
    const read = (name: string): Promise<string> => readFile(copy.at(name), 'utf8');
    const answers: HostedAnswers = JSON.parse(await read('answers.json'));
    vi.useFakeTimers({ toFake: ['Date'], now: answers.atMs + outageMs, shouldAdvanceTime: true });
    // The fake date falls behind on a busy machine, which a client would take for a sleep.
    const originMs = Date.now() - performance.now();
    vi.spyOn(Date, 'now').mockImplementation(() => Math.floor(originMs + performance.now()));
    vi.stubEnv('LIC_OFFICE_SECRET', copy.at('office.secret'));

    const office = await openStore(copy, 'office', 'inPlace');
    const seats = await openStore(copy, 'seats', arrival);
    const network = { isOfficeReachable: true };
    const officeUrl = await serveOffice(office, copy, network);
    const secret = parseHostingSecret(await read('hosting.secret'));
    if (secret === undefined) throw new Error(`The hosting secret of ${release.version} can't be read.`);
    const settings = { officeUrl, secret, data: seats, listen: '127.0.0.1:0', logger: silentLogger };
    const hosting = await openHostingService(settings);
    onTestFinished(() => hosting[Symbol.asyncDispose]());
    const vendorKey = (await read('vendor.pub')).trim();
    return new ServedSeats({ answers, copy, vendorKey, office, seats, officeUrl, address: hosting.address, network });
  }

  /** From here on, the office's service answers nobody. */
  cutOfficeOff(): void {
    this.#opened.network.isOfficeReachable = false;
  }

  /** Runs a command in the office itself, and resolves to its output. */
  clerk(...args: readonly string[]): Promise<string> {
    return succeeds(...args, '--office', this.#opened.office);
  }

  /** Runs `lic hosting …` for the seats, and resolves to its output. */
  operator(...args: readonly string[]): Promise<string> {
    return succeeds('hosting', ...args, '--data', this.#opened.seats);
  }

  /** Exchanges a license key at the office's service, and resolves to the answer. */
  redeem(key: string, machine = 'desk'): Promise<unknown> {
    return this.post('/v1/activate', { ...activationOf(key, machine, keyIdOf(this.vendorKey)), hosted: true });
  }

  /** Posts a request to the office's service, and resolves to the answer. */
  async post(path: string, body: object, token?: string): Promise<unknown> {
    const request = { body, headers: { connection: 'close' }, ...(token && { token }) };
    return (await askHttp(this.#opened.officeUrl + path, request)).body;
  }

  /** A connection to a customer's server, until the test ends. */
  async connect({ access }: Pick<HostedSale, 'access'>): Promise<ServerConnection> {
    const route = { access, vendorKey: this.vendorKey, transports: [tls()] };
    const connection = await connectTo(this.#opened.address, {
      ...route,
      connectTimeoutMs: 60_000,
      answerTimeoutMs: 60_000,
    });
    onTestFinished(() => connection.close());
    return connection;
  }

  /** A client of a customer's server. */
  clientOf({ access }: Pick<HostedSale, 'access'>, user: string): Client {
    const route = { access, vendorKey: this.vendorKey, transports: [tls()], servers: [this.#opened.address] };
    return createClient({ ...route, identity: { user, host: 'desk' }, connectTimeoutMs: 60_000 });
  }

  /** Starts the product that the release has activated in the sample's directory `home`. */
  product(home = '.'): Promise<ActivatingClient> {
    const { officeUrl, address } = this.#opened;
    const desktop = { directory: this.copy.at(home), url: officeUrl, vendorKey: this.vendorKey };
    return openDesktop(today.library, { ...desktop, transport: redirectedTo(address) });
  }
}

async function succeeds(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await lic(...args);
  expect(code, stdout + stderr).toBe(0);
  return stdout.trim();
}

/** Another program may have the port of the stored address, so this transport connects to `address` instead. */
function redirectedTo(address: string): TransportFactory {
  return (context) => {
    const transport = tls()(context);
    return {
      schemes: transport.schemes,
      dial: (_stored, options) => transport.dial(address, options),
      listen: (own, options) => transport.listen(own, options),
    };
  };
}

/** Serves the office on loopback until the test ends, and resolves to its URL. */
async function serveOffice(place: string, copy: TemporaryDirectory, network: Opened['network']): Promise<string> {
  const office = await openOffice({ office: place, secret: copy.at('office.secret') });
  onTestFinished(() => office.store.close());
  const signers = [await readFile(copy.at('vendor.key'), 'utf8')];
  const service = await OfficeService.open(office, { signers, version: 'today' });
  onTestFinished(() => service.close());
  const listener = await ws()({ runtime, logger: silentLogger }).listen('ws://127.0.0.1:0', {
    onRequest: (exchange) => (network.isOfficeReachable ? service.handle(exchange) : exchange.abort()),
    onConnection: (connection) => connection.abort(),
  });
  onTestFinished(() => listener.close());
  return listener.address.replace(/^ws/, 'http');
}
