import assert from 'node:assert/strict';
import { addLicenses, type GrantView, type LedgerCommand, type LedgerReply, type License } from '@lic/core';
import { licenseFilesMax } from '@lic/core/internal';
import { createLedger, encodeCommand, ledgerVersions } from '@lic/core/internal/ledger';
import { dayMs } from '@lic/runtime/internal/durations';
import type { SentFile } from './checks/sent-file.ts';

type Unstamped<Command = LedgerCommand> = Command extends LedgerCommand ? Omit<Command, 'at'> : never;

const anyHash = '0'.repeat(64);
const settings = { leaseMs: 60_000, drift: 0.2, marginMs: 1000, allowShortLeases: false };

/** A customer's real ledger, driven by its commands. No leader reclaims seats, so grants need no heartbeats. */
export class SiteLedger {
  today: number;
  readonly #texts = new Map<License, string>();
  readonly #licenses = new Map<string, License>();
  readonly ledger = createLedger({ verifyLicense: () => {}, readLicense: (text) => this.#licenses.get(text)! });
  #inForce: readonly License[] = [];
  #index = 0;

  constructor(today: number) {
    this.today = today;
  }

  advance(today: number): void {
    this.today = today;
    this.run({ kind: 'tick' });
  }

  /** 06:00 UTC, when the next day has begun nowhere. */
  get nowMs(): number {
    return (this.today + 0.25) * dayMs;
  }

  run(command: Unstamped): LedgerReply {
    return this.ledger.apply(++this.#index, encodeCommand({ ...command, at: this.nowMs })).reply;
  }

  /** A new user's request for one seat or unit, from a release that any maintenance covers. */
  request(feature: string) {
    const session = String(this.#index).padStart(22, 's');
    const opening = { secretHash: anyHash, user: `user-${this.#index}`, host: 'desk' };
    return { session, seq: 1, awaited: 1, attempt: 1, epoch: 0, opening, feature, count: 1, releasedAt: '2020-01-01' };
  }

  /** Takes every free seat that a release can use. */
  takeAll(feature: string, release: { version?: string; releasedAt?: string } = {}): GrantView[] {
    const counts = feature === 'design' ? {} : { count: 10_000, countMin: 1 };
    const grants: GrantView[] = [];
    for (;;) {
      const reply = this.run({ kind: 'checkout', ...this.request(feature), ...release, ...counts });
      if (reply.kind !== 'granted') return grants;
      grants.push(reply.grant);
    }
  }

  /** Undefined if the units are denied. */
  consume(feature: string, units: { version?: string; count?: number } = {}) {
    const request = { ...this.request(feature), ...units };
    const reply = this.run({ kind: 'consume', ...request, consumption: request.session.replace('s', 'c') });
    return reply.kind === 'consumed' ? reply.consumption : undefined;
  }

  /** Uses up the units of all pools, and returns their number. */
  consumeAll(feature: string): number {
    let used = 0;
    for (let last = this.consume(feature); last; last = this.consume(feature, { count: Math.max(1, last.left) }))
      used += last.count;
    return used;
  }

  /** Ends a session with its grants. */
  close(session: string): void {
    this.run({ kind: 'goodbye', session, seq: 2, awaited: 2, attempt: 1, epoch: 1 });
  }

  /** As `lic license add`. False if nothing is loaded. */
  add(file: SentFile, { isOutdated = false } = {}): boolean {
    for (const { license, text } of file.licenses) {
      this.#texts.set(license, text);
      this.#licenses.set(text, license);
    }
    const added = file.licenses.map(({ license }) => license).filter((one) => !this.#inForce.includes(one));
    const { licenses, dropped } = addLicenses(this.#inForce, added, this.nowMs);
    // A license whose list is full keeps its id, so an outdated file would replace it. The administrator declines that.
    const isFull = ({ supersedes = [] }: License): boolean => supersedes.length >= 90;
    if (isOutdated && dropped.some((one) => one.reason === 'replaced' && isFull(one.license))) return false;
    const [license, ...others] = licenses.map((one) => this.#texts.get(one)!);
    if (license === undefined) return false;
    assert(licenses.length <= licenseFilesMax, `${licenses.length} licenses are in force`);
    const set = { license, licenseHash: anyHash, ...(others.length > 0 && { others }) };
    const reply = this.run(
      this.#inForce.length === 0
        ? { kind: 'open', ...set, settings, isNew: true, ledgerVersion: ledgerVersions.current }
        : { kind: 'install', ...set },
    );
    assert.deepEqual(reply, { kind: 'ok' });
    assert.deepEqual(this.ledger.superseded(), []);
    this.#inForce = licenses;
    return true;
  }
}
