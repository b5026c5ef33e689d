import type { CounterPeriod } from '../../license/period.ts';
import { encodeCommand } from '../commands/command-codec.ts';
import type {
  BorrowCommand,
  CheckoutCommand,
  ConsumeCommand,
  InitializeCommand,
  LedgerCommand,
  LedgerSettings,
  ResetTimeCommand,
  SessionOpening,
} from '../commands/commands.ts';
import { ledgerVersions } from '../contract/ledger-versions.ts';
import type { LedgerReply, LedgerResult } from '../contract/replies.ts';
import type { ClockStep } from '../contract/time-views.ts';
import { createLedger } from '../create-ledger.ts';

/** Public keys of three servers, without their private keys. */
export const serverKeys = [
  'ed25519:9jjZsEmTHyasQpn93so6J7Tr3ZKTr3CVjn8MxfzBLMQ',
  'ed25519:zhP3ce4qcDpu4UR5tpDUvfd8IV_6bM54RUf4KlQLtSQ',
  'ed25519:qR_cmkSxXVNIifvarH3DEpbHiGCfyM6AGNc1-lhRYZk',
] as const;

/** A feature of a test license. Most tests need only name and count. */
export interface TestFeature {
  readonly name: string;
  readonly count: number | 'uncounted';
  readonly version?: string;
  readonly metered?: CounterPeriod;
  readonly startsAt?: string;
  readonly expiresAt?: string;
  readonly graceDays?: number;
  readonly supportedUntil?: string;
  readonly overdraft?: number;
  readonly sharedBy?: readonly ('user' | 'host' | 'display' | 'key')[];
  readonly sharersMax?: number;
  readonly lingerSeconds?: number;
  readonly vendorData?: string;
  readonly minimumSeconds?: number;
  readonly borrow?: {
    readonly longestSeconds: number;
    readonly countMax: number;
    readonly returnsMax?: number;
    readonly returnsPer?: 'day' | 'month' | 'year';
  };
  readonly named?: { readonly changesMax: number; readonly per: 'day' | 'month' | 'year' };
  readonly leaseSeconds?: number;
  readonly reclaim?: 'lease' | 'disconnect';
  readonly package?: readonly { readonly name: string; readonly version: string; readonly seats?: number }[];
  readonly suite?: readonly { readonly name: string; readonly version: string }[];
  readonly tokens?: readonly { readonly name: string; readonly version: string; readonly tokens: number }[];
}

/** A license text that the ledger accepts. Its signature is well-formed but not valid. */
export function licenseText(features: readonly TestFeature[], changes: Readonly<Record<string, unknown>> = {}): string {
  return JSON.stringify({
    lic: 1,
    id: 'license-1',
    vendor: 'acme',
    licensee: 'Test',
    issuedAt: '2026-01-01T00:00:00Z',
    servers: serverKeys.map((key, i) => ({ rank: i + 1, name: `s${i + 1}`, address: `tcp://s${i + 1}:7411`, key })),
    features: features.map((feature) => ({ version: '1.0', ...feature })),
    signature: { alg: 'Ed25519', keyId: '0123456789abcdef', value: 'A'.repeat(86) },
    ...changes,
  });
}

/** A well-formed hash. Its value is not checked without `licenseHashOf`. */
export const anyHash = '0'.repeat(64);

/** License time at which fixtures begin: 2026-06-01, UTC. */
export const startMs = Date.UTC(2026, 5, 1);

export const testSettings: LedgerSettings = { leaseMs: 60_000, drift: 0.01, marginMs: 1000, allowShortLeases: false };
/** The reclaim timeout of a 60 s lease under `testSettings`. */
export const defaultHoldMs = 61_600;

export function initializeCommand(
  features: readonly TestFeature[],
  changes: Partial<InitializeCommand> = {},
): InitializeCommand {
  return {
    kind: 'open',
    at: startMs,
    license: licenseText(features),
    licenseHash: anyHash,
    settings: testSettings,
    isNew: true,
    ledgerVersion: ledgerVersions.current,
    ...changes,
  };
}

/** A session's id from a short name. */
export function sessionId(name: string): string {
  return name.padEnd(22, '_');
}

/** A stand-in for the hash of a secret. */
export function secretHash(name: string): string {
  return [...name.padEnd(32, ' ')].map((char) => char.charCodeAt(0).toString(16).padStart(2, '0')).join('');
}

/** A command without its timestamp, which the fixture adds. */
export type Unstamped = LedgerCommand extends infer C ? (C extends LedgerCommand ? Omit<C, 'at'> : never) : never;

/** A ledger with a clock and an index, driven command by command through its bytes. */
export class LedgerFixture {
  readonly ledger = createLedger({ verifyLicense: () => undefined });
  atMs = startMs;
  index = 0;
  /** The applied commands, for replay on another ledger. */
  readonly log: Uint8Array[] = [];

  constructor(features: readonly TestFeature[], open: Partial<InitializeCommand> = {}) {
    this.run(initializeCommand(features, open));
  }

  /** Applies a command at the fixture's time. */
  run(command: Unstamped): LedgerResult {
    const bytes = encodeCommand({ at: this.atMs, ...command });
    this.log.push(bytes);
    return this.ledger.apply(++this.index, bytes);
  }

  reply(command: Unstamped): LedgerReply {
    return this.run(command).reply;
  }

  /** Moves the fixture's time and license time ahead by `byMs`, of which servers ran for `ranMs`. */
  step(byMs: number, step?: ClockStep, ranMs = 0): LedgerResult {
    this.run({ kind: 'tick' });
    this.atMs += byMs;
    return this.run({ kind: 'clock', ranMs, ...(step && { step }) });
  }

  /** Lets time pass normally. */
  pass(ms: number): LedgerResult {
    this.atMs += ms;
    return this.run({ kind: 'tick' });
  }

  /** Sets license time back by `byMs`, as far as the ledger allows. The fixture's time follows. */
  reset(byMs: number, options: Pick<ResetTimeCommand, 'isUndo' | 'isHosted'> = {}): LedgerResult {
    const result = this.run({ kind: 'resetTime', toMs: this.atMs - byMs, ...options });
    this.atMs = this.ledger.summary().licenseTimeMs;
    return result;
  }

  /** A client that numbers its requests. */
  client(name: string, who: Partial<Who> = {}): TestClient {
    return new TestClient(this, name, who);
  }

  /** Replaces the active license. */
  install(features: readonly TestFeature[]): LedgerReply {
    return this.reply({ kind: 'install', license: licenseText(features), licenseHash: anyHash });
  }

  pool(feature: string) {
    return this.ledger.pools().find((pool) => pool.feature === feature);
  }
}

/** The identity that a test client reports. */
export type Who = Omit<SessionOpening, 'secretHash'>;

export type CheckoutOptions = Partial<
  Pick<
    CheckoutCommand,
    | 'version'
    | 'releasedAt'
    | 'display'
    | 'shareKey'
    | 'address'
    | 'count'
    | 'countMin'
    | 'more'
    | 'waitMs'
    | 'booking'
    | 'book'
    | 'takeOver'
    | 'pastQueue'
    | 'isHalted'
    | 'credential'
    | 'user'
    | 'project'
    | 'label'
    | 'awaited'
    | 'attempt'
  >
>;

export type BorrowOptions = Partial<Omit<BorrowCommand, 'kind' | 'at' | 'session' | 'opening' | 'feature'>>;

export type ConsumeOptions = Partial<Omit<ConsumeCommand, 'kind' | 'at' | 'session' | 'opening' | 'feature'>>;

/**
 * Drives one session as a client does. By default it awaits all its replies. If the first request is denied there is no
 * session, and the next request begins another one.
 */
export class TestClient {
  session: string;
  readonly secretHash: string;
  seq = 0;
  epoch = 0;
  awaited = 1;
  readonly #fixture: LedgerFixture;
  readonly #name: string;
  readonly #who: Who;
  #sessions = 1;
  #isDenied = false;

  constructor(fixture: LedgerFixture, name: string, who: Partial<Who> = {}) {
    this.#fixture = fixture;
    this.#name = name;
    this.#who = { user: `user-${name}`, host: `host-${name}`, ...who };
    this.session = sessionId(name);
    this.secretHash = secretHash(name);
  }

  /** The envelope of the next request, or of the earlier request `repeatOf`. */
  envelope(repeatOf?: number) {
    const seq = repeatOf ?? ++this.seq;
    const awaited = Math.min(this.awaited, seq);
    return { session: this.session, seq, awaited, attempt: repeatOf === undefined ? 1 : 2, epoch: this.epoch };
  }

  /** The same for a request that opens the session if it is the first. */
  #openingEnvelope(repeatOf: number | undefined) {
    if (this.#isDenied && repeatOf === undefined) this.#beginAnother();
    const envelope = this.envelope(repeatOf);
    const opening = { secretHash: this.secretHash, ...this.#who };
    return { ...envelope, ...(envelope.seq === 1 ? { opening } : {}) };
  }

  #beginAnother(): void {
    this.#isDenied = false;
    this.#sessions++;
    this.session = sessionId(`${this.#sessions}-${this.#name}`);
    this.seq = 0;
    this.awaited = 1;
  }

  checkoutCommand(feature: string, request: CheckoutOptions = {}, repeatOf?: number) {
    const envelope = this.#openingEnvelope(repeatOf);
    if (repeatOf === undefined) this.seq += request.more?.length ?? 0;
    return {
      kind: 'checkout' as const,
      ...envelope,
      feature,
      count: 1,
      ...request,
    };
  }

  checkout(feature: string, request: CheckoutOptions = {}, repeatOf?: number): LedgerReply {
    return this.#received(this.#fixture.reply(this.checkoutCommand(feature, request, repeatOf)));
  }

  /** Makes a checkout that must be granted, and returns the grant's id. */
  take(feature: string, request: CheckoutOptions = {}): string {
    const reply = this.checkout(feature, request);
    if (reply.kind !== 'granted') throw new Error(`expected granted, got ${JSON.stringify(reply)}`);
    return reply.grant.id;
  }

  /** By default borrows for an hour, under an id derived from the session and the request. */
  borrow(feature: string, request: BorrowOptions = {}, repeatOf?: number): LedgerReply {
    const envelope = this.#openingEnvelope(repeatOf);
    return this.#received(
      this.#fixture.reply({
        kind: 'borrow',
        ...envelope,
        borrow: sessionId(`${this.session.replaceAll('_', '')}-${envelope.seq}`),
        feature,
        count: 1,
        untilMs: this.#fixture.atMs + 3_600_000,
        ...request,
      }),
    );
  }

  /** By default consumes one unit, under an id derived from the session and the request. */
  consume(feature: string, request: ConsumeOptions = {}, repeatOf?: number): LedgerReply {
    const envelope = this.#openingEnvelope(repeatOf);
    return this.#received(
      this.#fixture.reply({
        kind: 'consume',
        ...envelope,
        consumption: sessionId(`${this.session.replaceAll('_', '')}-${envelope.seq}`),
        feature,
        count: 1,
        ...request,
      }),
    );
  }

  checkin(grant: string, repeatOf?: number): LedgerReply {
    return this.#received(this.#fixture.reply({ kind: 'checkin', ...this.envelope(repeatOf), grant }));
  }

  cancel(checkoutSeq: number, repeatOf?: number): LedgerReply {
    return this.#received(this.#fixture.reply({ kind: 'cancel', ...this.envelope(repeatOf), checkoutSeq }));
  }

  acknowledge(...grants: readonly string[]): LedgerReply {
    return this.#received(this.#fixture.reply({ kind: 'acknowledge', ...this.envelope(), grants }));
  }

  goodbye(repeatOf?: number): LedgerReply {
    return this.#fixture.reply({ kind: 'goodbye', ...this.envelope(repeatOf) });
  }

  resume(request: string, attempt = 1, epoch = this.epoch): LedgerReply {
    const { session } = this;
    const command = { session, secretHash: this.secretHash, epoch, request: sessionId(request), attempt };
    return this.#received(this.#fixture.reply({ kind: 'resume', ...command }));
  }

  #received(reply: LedgerReply): LedgerReply {
    if (reply.kind === 'denied') this.#isDenied = reply.epoch === 0;
    if ('epoch' in reply && reply.epoch !== undefined && reply.kind !== 'refused') this.epoch = reply.epoch;
    return reply;
  }
}
