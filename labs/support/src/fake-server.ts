import {
  ed25519Scheme,
  type LicenseFeature,
  licenseHash,
  parseLicense,
  signLicense,
  splitLicenses,
  type Terms,
} from '@lic/core';
import { encodeBase64url, licenseSetHash, signBorrowToken } from '@lic/core/internal';
import { type ClientMessage, decodeClientMessage, type StatusReport } from '@lic/protocol';
import {
  type BorrowMessage,
  type CheckoutMessage,
  type ServerMessage,
  type WireGrant,
  welcomeText,
} from '@lic/protocol/internal';

/** Signs the licenses of all fake servers. */
export const vendor = await ed25519Scheme.generate();

/** What a fake server needs of a connection. */
export interface FakeConnection {
  readonly certificateSha256?: string | undefined;
  onFrame(receive: (frame: string | Uint8Array) => void): unknown;
  send(text: string): unknown;
  close(): unknown;
  abort(): unknown;
}

/** What a fake server's license differs in. */
export interface FakeLicense extends Partial<Terms> {
  readonly features: LicenseFeature[];
  readonly id?: string;
  /** Default: that of {@link vendor}. */
  readonly privateKeyPem?: string;
}

/** The license and the lies of a fake server. */
export interface FakeServerOptions extends Omit<FakeLicense, 'features'> {
  readonly features: readonly LicenseFeature[];
  /** Replaces fields of each grant, consumption and borrow. */
  readonly lie?: { readonly leaseMs?: number; readonly [field: string]: unknown };
  /** The answer to each borrow, in place of the seats. */
  readonly borrowDenial?: Extract<ServerMessage, { t: 'denied' }>['denial'];
  /** Is added to each answer that grants or extends a lease. */
  readonly adds?: object;
  /** How far the license time in its reports is behind the real time. */
  readonly clockBehindMs?: number;
  /** How a checkout gets its grant. Default: in its answer. */
  readonly via?: 'queue' | 'resume';
  /** The grants that a resume lists. Two servers may share them. Default: those of the session. */
  readonly grants?: WireGrant[];
  /** Replaces fields of the welcome before it is signed. */
  readonly welcome?: object;
  /** Replaces fields of the welcome after it was signed. */
  readonly forges?: object;
}

/** A server with the identity key of a real license, which grants whatever it is asked for. */
export class FakeServer {
  options: FakeServerOptions;
  /** The text of its license, or of a set. */
  license = '';
  key = '';
  /** All messages of clients, oldest first. */
  readonly heard: ClientMessage[] = [];
  /** Runs before each answer, which it may delay. If it resolves to false, there is no answer. */
  answers: (message: ClientMessage) => boolean | Promise<boolean> = () => true;
  readonly #sessions = new Map<string, WireGrant[]>();
  readonly #connections = new Set<FakeConnection>();
  #privateKeyPem = '';

  protected constructor(options: FakeServerOptions) {
    this.options = options;
  }

  static create(options: FakeServerOptions): Promise<FakeServer> {
    return new FakeServer(options).generateIdentity();
  }

  /** Generates the identity key, and signs the first license. */
  protected async generateIdentity(): Promise<this> {
    ({ publicKey: this.key, privateKeyPem: this.#privateKeyPem } = await ed25519Scheme.generate());
    this.license = await this.sign({ ...this.options, features: [...this.options.features] });
    return this;
  }

  /** Signs a license that names this server. */
  sign({ id = 'EVAL-1', privateKeyPem = vendor.privateKeyPem, ...given }: FakeLicense): Promise<string> {
    const own = [{ rank: 1, name: 'primary', address: 'tls://lic1.example.com:7411', key: this.key }];
    const { vendor: name = 'acme', licensee = 'Contoso', servers = own, features, supersedes } = given;
    const terms = { vendor: name, licensee, servers, features, ...(supersedes && { supersedes }) };
    return signLicense({ terms, privateKeyPem, id, issuedAt: '2020-01-01T00:00:00Z' });
  }

  get licenseHash(): string {
    return licenseSetHash(splitLicenses(this.license).map((text) => licenseHash(parseLicense(text))));
  }

  /** A borrow token for the host `desk`. */
  token(fields: object): Promise<string> {
    const seats = { borrow: 'A'.repeat(22), feature: 'compare', version: '12.0', count: 1, sinceMs: 0, untilMs: 1 };
    const signer = { instance: 'fake', licenses: [...splitLicenses(this.license)], server: this.key };
    return signBorrowToken({ ...seats, user: 'ann', host: 'desk', ...signer, ...fields }, this.#privateKeyPem);
  }

  serve(connection: FakeConnection): void {
    this.#connections.add(connection);
    connection.onFrame((frame) => void this.#receive(decodeClientMessage(String(frame)), connection));
  }

  /** Aborts all connections. */
  cut(): void {
    for (const connection of this.#connections) connection.abort();
    this.#connections.clear();
  }

  async #receive(message: ClientMessage, connection: FakeConnection): Promise<void> {
    this.heard.push(message);
    if (!(await this.answers(message))) return;
    for (const answer of await this.#answer(message, connection)) connection.send(JSON.stringify(answer));
  }

  async #answer(message: ClientMessage, connection: FakeConnection): Promise<readonly object[]> {
    const { lie } = this.options;
    const adds = this.#addedFields;
    const head = headOf(message);
    switch (message.t) {
      case 'hello':
        return [await this.#welcome(message, connection)];
      case 'checkout':
        return this.#checkout(message, connection);
      case 'resume': {
        const lists = { grants: this.#grantsOf(message.session), queue: [], ended: [] };
        return [{ t: 'resumed', id: message.id, epoch: message.epoch + 1, ...lists, ...adds }];
      }
      case 'heartbeat': {
        const { number, epoch } = message;
        return [
          { t: 'heartbeatAnswer', number, epoch, leaseMs: lie?.leaseMs ?? 60_000, ending: [], ...this.options.adds },
        ];
      }
      case 'checkin':
        this.#remove(message.session, ({ id }) => id === message.grant);
        return [{ t: 'done', ...head }];
      case 'consume': {
        const { feature, count } = message;
        return [{ t: 'consumed', ...head, consumption: { feature, version: '12.0', count, left: 1, ...lie }, ...adds }];
      }
      case 'borrow':
        if (this.options.borrowDenial !== undefined)
          return [{ t: 'denied', ...head, denial: this.options.borrowDenial }];
        return [{ t: 'borrowed', ...head, ...(await this.#borrow(message)), ...adds }];
      case 'status':
        return [
          { t: 'statusAnswer', id: message.id, report: emptyReport(Date.now() - (this.options.clockBehindMs ?? 0)) },
        ];
      case 'present':
        return [{ t: 'presented', id: message.id }];
      case 'return':
        return [{ t: 'returned', id: message.id }];
      case 'processesEnded':
        return [];
      default:
        return [{ t: 'done', ...head }];
    }
  }

  /** The fields that every answer with a grant has. */
  get #addedFields(): object {
    return { licenseHash: this.licenseHash, ...this.options.adds };
  }

  #grantsOf(session: string): WireGrant[] {
    const grants = this.options.grants ?? this.#sessions.get(session) ?? [];
    this.#sessions.set(session, grants);
    return grants;
  }

  #remove(session: string, isRemoved: (grant: WireGrant) => boolean): void {
    const grants = this.#grantsOf(session);
    grants.splice(0, Infinity, ...grants.filter((grant) => !isRemoved(grant)));
  }

  #checkout(message: CheckoutMessage, connection: FakeConnection): readonly object[] {
    const { lie, via } = this.options;
    const { session, seq, feature, count, more = [] } = message;
    const { id, epoch } = headOf(message);
    const grants = [message, ...more].map(({ feature, count }, at): WireGrant => {
      const lease = { sinceMs: 0, leaseMs: 60_000, reclaim: 'lease', state: 'active' } as const;
      return { id: `g${seq + at}`, feature, version: '12.0', count, ...lease, checkoutSeq: seq + at, ...lie };
    });
    // A repeated request gets the same grants.
    this.#remove(session, (held) => grants.some(({ checkoutSeq }) => checkoutSeq === held.checkoutSeq));
    this.#grantsOf(session).push(...grants);
    const granted = { t: 'granted', seq, epoch, grant: grants[0], ...this.#addedFields };
    if (via === undefined) return [{ ...granted, id, ...(more.length > 0 && { more: grants.slice(1) }) }];
    const place = { id: 'q1', feature, count, checkoutSeq: seq, position: 1, untilMs: Date.now() + 60_000 };
    const queued = { t: 'queued', id, seq, epoch, place };
    if (via === 'queue') return [queued, granted];
    connection.send(JSON.stringify(queued));
    connection.close();
    return [];
  }

  async #borrow({ borrow, feature, count, ends }: BorrowMessage): Promise<object> {
    const sinceMs = Date.now();
    const untilMs = 'inMs' in ends ? sinceMs + ends.inMs : ends.atMs;
    const seats = { feature, version: '12.0', count, sinceMs, untilMs, ...this.options.lie };
    return { borrow: { id: 'b1', ...seats }, token: await this.token({ borrow, ...seats }) };
  }

  async #welcome(hello: Extract<ClientMessage, { t: 'hello' }>, connection: FakeConnection): Promise<object> {
    const { welcome, forges } = this.options;
    const wanted = {
      t: 'welcome',
      challenge: 'c'.repeat(43),
      protocol: Math.min(3, hello.protocol.max),
      nonce: hello.nonce,
      server: { key: this.key, name: 'primary', rank: 1 },
      instance: 'fake',
      bootId: 'fake',
      bookings: true,
      licenseHash: this.licenseHash,
      state: 'in-control',
      term: 1,
      control: null,
      servers: [],
      settings: { repeatAfterMs: 5_000, leaseMs: 60_000 },
      certificateSha256: connection.certificateSha256,
      ...welcome,
    };
    const fields = Object.fromEntries(Object.entries(wanted).filter(([, value]) => value !== undefined));
    const signature = await ed25519Scheme.sign(this.#privateKeyPem, new TextEncoder().encode(welcomeText(fields)));
    const license = hello.licenseHash === wanted.licenseHash ? undefined : this.license;
    return { ...fields, license, signature: encodeBase64url(signature), ...forges };
  }
}

/** The fields with which the answer to a request of a session begins. Each copy of the first one raises the epoch. */
function headOf(message: ClientMessage): { readonly id?: number; readonly seq?: number; readonly epoch?: number } {
  return 'seq' in message ? { id: message.id, seq: message.seq, epoch: message.epoch || message.attempt } : {};
}

/** Clients read the license time from a report before they borrow. */
function emptyReport(timeMs: number): StatusReport {
  const state = { quorum: true, stale: false, degraded: false, open: true, inControl: 1, term: 1, sessions: 0 };
  const hashes = { licenseHash: null, stateHash: null, hashIndex: null };
  const lists = { servers: [], pools: [], grants: [], grantsCut: false, notices: [], noticeDetails: [] };
  return { ...state, ...hashes, ...lists, licenseTime: new Date(timeMs).toISOString() };
}
