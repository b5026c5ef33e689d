import type { AddedLine, LedgerCommand, LedgerEvent, LedgerReply } from '@lic/core';
import { createLedger, encodeCommand, ledgerVersions } from '@lic/core/internal/ledger';
import { parsePolicy } from '@lic/core/internal/policy-text';
import { dayMs, minuteMs } from '@lic/runtime/internal/durations';
import type { SeededRandom } from '@lic/testkit';
import { ClientLog, type Wanted } from './client-log.ts';
import { type Habits, licenseText, randomLicenses, randomPolicy, startMs, users } from './random-terms.ts';

type Unstamped<Command = LedgerCommand> = Command extends unknown ? Omit<Command, 'at'> : never;

const settings = { leaseMs: 60_000, drift: 0, marginMs: 0, allowShortLeases: false, borrowMarginMs: 600_000 };
const anyHash = '0'.repeat(64);
const features = 'cad cad cad view edit edit own own solve solve mesh write calc draw nothing'.split(' ');
const second = { seq: 2, awaited: 2, attempt: 1, epoch: 1 };
export const quarterMs = 15 * minuteMs;
/** Steps of several commands are done this long after the start of a quarter hour. */
export const stepMsMax = 3 * minuteMs;

/** Clients and an administrator who drive the real ledger at random. They never see the lines of its record. */
export class SimulatedSite {
  readonly log: ClientLog;
  /** For the test to write to files. */
  readonly lines: AddedLine[] = [];
  nowMs = startMs;
  readonly #ledger = createLedger({ verifyLicense: () => {} });
  readonly #random: SeededRandom;
  readonly #habits: Habits;
  readonly #sessions = new Map<string, Wanted>();
  /** The session of each grant that is held, and the clients' ids of borrows by their ids in reports. */
  readonly #grants = new Map<string, string>();
  readonly #borrows = new Map<string, string>();
  readonly #waiting = new Set<string>();
  #serial = 0;
  #packStartMs = startMs - dayMs;

  constructor(random: SeededRandom) {
    this.#random = random;
    this.#habits = { sharedBy: random.pick(['user', 'host']), metered: random.pick(['day', 'month', 'once']) };
    this.log = new ClientLog(this.#habits);
    this.log.advanceTo(startMs);
    this.#send({ kind: 'open', ...this.#newLicenses(), settings, isNew: true, ledgerVersion: ledgerVersions.current });
  }

  runUntil(endMs: number): void {
    const random = this.#random;
    while (this.nowMs < endMs) {
      this.#step(random.float());
      // Equal denials within a minute are one record, so steps are further apart. Some days have no record at all.
      this.#wait(random.between(minuteMs + 1, random.chance(0.007) ? 3 * dayMs : 60 * minuteMs));
    }
  }

  #step(dice: number): void {
    const random = this.#random;
    const user = random.pick(users);
    if (dice < 0.4) this.#checkout();
    else if (dice < 0.42) this.#insist();
    else if (dice < 0.45) this.#borrow();
    else if (dice < 0.53) this.#consume();
    else if (dice < 0.54) this.#returnBorrow();
    else if (dice < 0.55) this.#send({ kind: 'install', ...this.#newLicenses() });
    else if (dice < 0.565) this.#applyPolicy();
    else if (dice < 0.58) this.#name(random.chance(0.5) ? { free: user } : { user });
    else if (dice < 0.59) this.#cancel();
    else if (this.#grants.size > 0) this.#endGrant(random.float());
  }

  #endGrant(dice: number): void {
    const [grant, session] = this.#random.pick([...this.#grants]);
    if (dice < 0.05) this.#send({ kind: 'revoke', grants: [grant], reason: '' });
    else if (dice < 0.12) this.#send({ kind: 'reclaim', session, silentMs: dayMs });
    else if (dice < 0.3) this.#send({ kind: 'goodbye', session, ...second });
    else this.#send({ kind: 'checkin', session, grant, ...second });
  }

  #wanted(feature = this.#random.pick(features)): Wanted & { readonly count: number } {
    const random = this.#random;
    const [user, host, project] = [random.pick(users), random.pick(['ws1', 'ws2']), random.pick(['', 'x', 'y'])];
    const version = feature === 'cad' && random.chance(0.3) ? '2.0' : undefined;
    return { user, host, project, feature, version, count: feature !== 'own' && random.chance(0.25) ? 2 : 1 };
  }

  /** The first request of a new session. */
  #request(wanted: Wanted & { readonly count: number }) {
    const { user, host, project, ...what } = wanted;
    const session = String(this.#serial++).padStart(22, '0');
    this.#sessions.set(session, wanted);
    // One machine reports names in upper case.
    const opening = {
      secretHash: anyHash,
      user: host === 'ws2' ? user.toUpperCase() : user,
      host,
      ...(project && { project }),
    };
    return { ...what, session, seq: 1, awaited: 1, attempt: 1, epoch: 0, opening };
  }

  #checkout(wanted = this.#wanted(), waitMs = this.#random.pick([0, 20, 300]) * minuteMs): void {
    this.#send({ kind: 'checkout', ...this.#request(wanted), waitMs }, wanted);
  }

  /** Asks several times within a minute. The servers record the repeats a minute later. */
  #insist(): void {
    const wanted = this.#wanted();
    this.#waitForQuarter();
    for (let left = 3; left > 0; left--) this.#checkout(wanted, 0);
    this.#wait(minuteMs);
    this.#send({ kind: 'tick' });
  }

  #borrow(): void {
    const wanted = this.#wanted(this.#random.pick(['cad', 'own', 'mesh', 'write']));
    const [request, untilMs] = [this.#request(wanted), this.nowMs + this.#random.between(minuteMs, dayMs)];
    this.#send({ kind: 'borrow', ...request, borrow: `b${request.session.slice(1)}`, untilMs }, wanted);
  }

  #returnBorrow(): void {
    const [id, borrow] = [...this.#borrows].at(-1) ?? [];
    if (id === undefined || borrow === undefined) return;
    this.#borrows.delete(id);
    this.log.ended(id, false);
    this.#send({ kind: 'return', borrow });
  }

  /** Some clients give up before the answer, and give their units back. */
  #consume(): void {
    const wanted = { ...this.#wanted('pages'), count: this.#random.between(1, 5) };
    const request = this.#request(wanted);
    const [consumption, givesUp] = [`c${request.session.slice(1)}`, this.#random.chance(0.15)];
    if (givesUp) this.#waitForQuarter();
    if (this.#send({ kind: 'consume', ...request, consumption }, wanted).kind !== 'consumed' || !givesUp) return;
    this.#wait(1_000);
    this.log.consumed(wanted, -wanted.count);
    this.#send({ kind: 'return', borrow: consumption });
  }

  #cancel(): void {
    const [session] = this.#waiting;
    if (session !== undefined) this.#send({ kind: 'goodbye', session, ...second });
  }

  #name(change: { readonly free?: string; readonly user?: string }): void {
    if (this.#send({ kind: 'name', feature: 'own', ...change }).kind !== 'ok') return;
    this.log.owners.delete(change.free ?? '');
    if (change.user !== undefined) this.log.owners.add(change.user);
    this.log.settle();
  }

  #applyPolicy(): void {
    this.log.policy = randomPolicy(this.#random);
    const text = JSON.stringify(this.log.policy, null, 1);
    this.#send({ kind: 'policy', text, document: parsePolicy(text) });
  }

  #newLicenses() {
    if (this.#random.chance(0.5)) this.#packStartMs++;
    const files = randomLicenses(this.#random, this.#habits, new Date(this.#packStartMs).toISOString());
    this.log.reloaded(files.flat());
    const [license = '', ...others] = files.map((file) => licenseText(file, `license-${this.#serial++}`));
    return { license, ...(others.length > 0 && { others }), licenseHash: anyHash };
  }

  #waitForQuarter(): void {
    this.#wait(quarterMs - (this.nowMs % quarterMs) + 1_000);
  }

  /** Lets time pass. Like a leader, it proposes a tick at each deadline. */
  #wait(ms: number): void {
    const endMs = this.nowMs + ms;
    while (this.nowMs < endMs) {
      const dueMs = this.#ledger.nextDeadlineMs() ?? Number.POSITIVE_INFINITY;
      this.nowMs = Math.min(dueMs, endMs);
      this.log.advanceTo(this.nowMs);
      if (dueMs <= endMs) this.#send({ kind: 'tick' });
    }
  }

  /** Applies a command, tells the clients what a leader would tell them, and serves the queues. */
  #send(command: Unstamped, wanted?: Wanted): LedgerReply {
    const { reply, events, lines } = this.#ledger.apply(0, encodeCommand({ at: this.nowMs, ...command }));
    if (reply.kind === 'refused' || (reply.kind === 'rejected' && command.kind !== 'name'))
      throw new Error(`${command.kind}: ${reply.message}`);
    this.lines.push(...lines);
    if (wanted !== undefined) this.#answered(command, wanted, reply);
    for (const event of events) this.#notified(event);
    this.log.settle();
    const [next] = this.#ledger.assignable(() => true);
    if (next !== undefined) this.#send({ kind: 'assign', entry: next.id, epoch: 1, pool: next.pool });
    return reply;
  }

  #answered(command: Unstamped, wanted: Wanted, reply: LedgerReply): void {
    if (reply.kind === 'denied') this.log.denied(wanted, reply.denial.code);
    if (reply.kind === 'consumed') this.log.consumed(wanted, reply.consumption.count);
    if (reply.kind === 'queued') {
      this.#waiting.add(reply.entry.session);
      this.log.queued(reply.entry.session, wanted);
    }
    if (reply.kind === 'borrowed' && command.kind === 'borrow') {
      this.#borrows.set(reply.borrow.id, command.borrow);
      this.log.granted(wanted, reply.borrow, reply.borrow.untilMs! + settings.borrowMarginMs);
    }
  }

  #notified(event: LedgerEvent): void {
    if (event.kind === 'granted') {
      const { id, session } = event.grant;
      if (this.#waiting.delete(session)) this.log.ended(session, false);
      this.#grants.set(id, session);
      this.log.granted(this.#sessions.get(session)!, event.grant);
    } else if (event.kind === 'ended') {
      this.#grants.delete(event.grant.id);
      this.log.ended(event.grant.id, event.reason === 'checkedIn' || event.reason === 'sessionEnded');
    } else if (event.kind === 'unqueued') {
      const { session } = event.entry;
      if (event.denial !== undefined) this.log.denied(this.#sessions.get(session)!, event.denial.code, session);
      this.#waiting.delete(session);
      this.log.ended(session, false);
    }
  }
}
