import type { Ledger, LedgerCommand, LedgerResult, PolicyDocument } from '@lic/core';
import { createLedger, encodeCommand, ledgerVersions } from '@lic/core/internal/ledger';
import { runtime } from '@lic/runtime';
import { prepareInSlices } from '@lic/server-app/internal';
import { addressOf, featureNames, fullFeature, hostOf, sessionId, userOf } from './names.ts';

const at = Date.UTC(2026, 5, 1);
const anyHash = '0'.repeat(64);
const grantsPerSession = 5;
/** The seats of the full feature, which are all taken simultaneously. */
const seatsOfFull = 1_000_000;

const borrow = { longestSeconds: 30 * 86_400, countMax: 1_000 };
const features = [
  ...featureNames.map((name) => ({ name, version: '12.0', count: 1_000_000, borrow })),
  { name: fullFeature, version: '12.0', count: seatsOfFull, borrow },
];

const license = JSON.stringify({
  lic: 1,
  id: 'bench',
  vendor: 'acme',
  licensee: 'Bench',
  issuedAt: '2026-01-01T00:00:00Z',
  servers: [
    { rank: 1, name: 's1', address: 'tcp://s1:7411', key: 'ed25519:9jjZsEmTHyasQpn93so6J7Tr3ZKTr3CVjn8MxfzBLMQ' },
  ],
  features,
  signature: { alg: 'Ed25519', keyId: '0123456789abcdef', value: 'A'.repeat(86) },
});

/** The first command of every log here: the license and the session settings. */
export const openingCommand = {
  kind: 'open',
  at,
  license,
  licenseHash: anyHash,
  settings: { leaseMs: 60_000, drift: 0.01, marginMs: 1_000, allowShortLeases: false },
  isNew: true,
  ledgerVersion: ledgerVersions.current,
} satisfies LedgerCommand;

/** A ledger without network or disk. Every command is encoded and decoded as in the log. */
export class FilledLedger {
  readonly ledger: Ledger = createLedger({
    verifyLicense: () => undefined,
    runInSlices: (work) => prepareInSlices(runtime, work),
  });
  readonly #sessions: number;
  readonly #seqs: Uint32Array;
  #index = 0;

  /** Prepares sessions for `grants` grants. None holds one yet. */
  constructor(grants: number) {
    this.#sessions = Math.ceil(grants / grantsPerSession);
    this.#seqs = new Uint32Array(this.#sessions + 1);
    this.apply(openingCommand);
    // Uses a session that no rule names.
    const envelope = this.#envelope(this.#sessions);
    const opening = { secretHash: anyHash, user: 'hoarder', host: 'elsewhere' };
    this.apply({ kind: 'checkout', at, ...envelope, opening, feature: fullFeature, count: seatsOfFull });
  }

  /** Throws if the command is refused. */
  apply(command: LedgerCommand): LedgerResult['reply'] {
    return this.#applyBytes(encodeCommand(command));
  }

  #applyBytes(bytes: Uint8Array): LedgerResult['reply'] {
    const { reply } = this.ledger.apply(++this.#index, bytes);
    if (reply.kind === 'rejected' || reply.kind === 'refused') throw new Error(JSON.stringify(reply));
    return reply;
  }

  /** Prepares and applies a policy, as a server does. */
  async loadPolicy(text: string, document: PolicyDocument): Promise<void> {
    const bytes = encodeCommand({ kind: 'policy', at, text, document });
    await this.ledger.prepare(bytes);
    this.#applyBytes(bytes);
  }

  /** Takes the `i`th grant. The sessions take grants round-robin. */
  take(i: number): void {
    this.#grant(i % this.#sessions, featureNames[(i + Math.floor(i / this.#sessions)) % featureNames.length]!);
  }

  /** A checkout and its checkin, by another session each time. */
  checkOutAndIn(i: number): void {
    const session = this.#anySession(i);
    const grant = this.#grant(session, featureNames[i % featureNames.length]!);
    this.apply({ kind: 'checkin', at, ...this.#envelope(session), grant });
  }

  /** A checkout that is denied, with a complete denial. */
  checkOutDenied(i: number): void {
    const reply = this.#checkout(this.#anySession(i), fullFeature);
    if (reply.kind !== 'denied' || reply.denial.code !== 'NO_SEATS') throw new Error(JSON.stringify(reply));
  }

  #checkout(session: number, feature: string): LedgerResult['reply'] {
    const envelope = this.#envelope(session);
    const opening = { secretHash: anyHash, user: userOf(session), host: hostOf(session) };
    return this.apply({
      kind: 'checkout',
      at,
      ...envelope,
      ...(envelope.seq === 1 ? { opening } : {}),
      address: addressOf(session),
      feature,
      count: 1,
    });
  }

  #grant(session: number, feature: string): string {
    const reply = this.#checkout(session, feature);
    if (reply.kind !== 'granted') throw new Error(JSON.stringify(reply));
    return reply.grant.id;
  }

  /** Visits all sessions in a cache-unfriendly order. */
  #anySession(i: number): number {
    return (i * 7_919) % this.#sessions;
  }

  #envelope(session: number) {
    const seq = ++this.#seqs[session]!;
    return { session: sessionId(session), seq, awaited: seq, attempt: 1, epoch: seq === 1 ? 0 : 1 };
  }
}
