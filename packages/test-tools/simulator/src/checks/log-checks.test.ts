import type { GrantView, Ledger, LedgerCommand, LedgerEvent, LedgerReply, LedgerResult } from '@lic/core';
import { encodeCommand } from '@lic/core/internal/ledger';
import { describe, expect, it } from 'vitest';
import type { Leadership } from './leadership.ts';
import { LogChecks } from './log-checks.ts';
import type { BrokenPromise } from './violation.ts';

const session = (name: string): string => name.padEnd(22, '_');
const ok: LedgerReply = { kind: 'ok' };
const tick: LedgerCommand = { kind: 'tick', at: 0 };
const checkout: LedgerCommand = {
  kind: 'checkout',
  at: 0,
  session: session('a'),
  seq: 1,
  awaited: 1,
  attempt: 1,
  epoch: 0,
  feature: 'compare',
  count: 1,
};

const grant = (id: string, of = 'a', checkoutSeq = 1, count = 1): GrantView => ({
  id,
  session: session(of),
  checkoutSeq,
  feature: 'compare',
  version: '1.0',
  count,
  user: 'u',
  host: of,
  sinceMs: 0,
  state: 'active',
  leaseMs: 1_000,
  holdMs: 1_100,
  reclaim: 'lease',
});

/** A ledger whose views the test sets. */
class FakeLedger {
  licenseTimeMs = 0;
  stateHash = 'one';
  seats = 2;
  overdraft = 0;
  standing: GrantView[] = [];
  servers = ['a', 'b', 'c'];
  readonly epochs = new Map<string, number>();
  head: string | undefined;

  license = () => ({ servers: this.servers.map((key) => ({ key })) });
  summary = () => ({ licenseTimeMs: this.licenseTimeMs, grants: this.standing.length });
  hash = () => this.stateHash;
  pools = () => {
    const taken = this.standing.reduce((sum, { count }) => sum + count, 0);
    const overdraft = this.overdraft === 0 ? {} : { overdraft: this.overdraft };
    return [{ feature: 'compare', version: '1.0', count: this.seats, ...overdraft, inUse: taken }];
  };
  grants = () => this.standing.values();
  session = (id: string) => (this.epochs.has(id) ? { epoch: this.epochs.get(id) } : undefined);
  queueHeads = () => (this.head === undefined ? [] : [{ feature: 'compare', session: this.head }]);
  queueNameOf = (feature: string) => feature;
}

/** Servers that apply a log. */
class Fixture {
  readonly ledger = new FakeLedger();
  readonly broken: BrokenPromise[] = [];
  nowMs = 0;
  copies = 2;
  leadership: Leadership | undefined;
  readonly held = new Set<string>();
  readonly checks = new LogChecks({
    fail: (promise) => void this.broken.push(promise),
    quorum: 2,
    isHeld: (id) => this.held.has(id),
    released: (id) => this.held.delete(id),
    copiesOf: () => this.copies,
    onEntry: () => {},
    nowMs: () => this.nowMs,
    leadership: () => this.leadership,
  });
  #index = 0;

  /** Applies the next entry at one server. `change` is its effect on the ledger. */
  apply(
    command: LedgerCommand,
    { reply = ok, events = [], change = () => {} }: Partial<LedgerResult> & { readonly change?: () => void } = {},
  ): this {
    this.#index++;
    return this.again('a', command, { reply, events, change });
  }

  /** Applies the newest entry at another server. */
  again(
    server: string,
    command: LedgerCommand,
    { reply = ok, events = [], change = () => {} }: Partial<LedgerResult> & { readonly change?: () => void } = {},
  ): this {
    this.checks.apply(server, this.ledger as unknown as Ledger, this.#index, encodeCommand(command), () => {
      change();
      return { reply, events, lines: [] };
    });
    return this;
  }

  granted(of: GrantView, command: LedgerCommand = checkout, fromQueue = false): this {
    const events: LedgerEvent[] = [{ kind: 'granted', grant: of, fromQueue }];
    const reply: LedgerReply = { kind: 'granted', epoch: 1, grant: of };
    return this.apply(command, { reply, events, change: () => void this.ledger.standing.push(of) });
  }

  ended(id: string): this {
    const of = this.ledger.standing.find((each) => each.id === id) ?? grant(id);
    const change = (): void => {
      this.ledger.standing = this.ledger.standing.filter((each) => each !== of);
    };
    return this.apply(tick, { events: [{ kind: 'ended', grant: of, reason: 'reclaimed' }], change });
  }
}

const fixture = (): Fixture => new Fixture();

it('accepts a correct run', () => {
  const well = fixture().granted(grant('g1')).granted(grant('g2', 'b')).ended('g1').apply(tick).again('b', tick);
  expect(well.broken).toEqual([]);
});

describe('the check fires if', () => {
  it('a license exchanges two servers simultaneously (I1)', () => {
    const install: LedgerCommand = { kind: 'install', at: 0, license: '', licenseHash: '0'.repeat(64) };
    const reload = (servers: string[]): readonly BrokenPromise[] => {
      const reloading = fixture();
      const to = (names: string[]) => ({
        events: [{ kind: 'licenseInstalled', licenseHash: '' }] as const,
        change: () => {
          reloading.ledger.servers = names;
        },
      });
      return reloading.apply(install, to(['a', 'b', 'c'])).apply(install, to(servers)).broken;
    };
    expect(reload(['a', 'b', 'x'])).toEqual([]);
    expect(reload(['a', 'x', 'y'])).toEqual(['I1']);
  });

  it('more seats are taken than count plus overdraft (I2)', () => {
    expect(fixture().granted(grant('g1', 'a', 1, 3)).broken).toEqual(['I2']);
    const overdrawn = fixture();
    overdrawn.ledger.overdraft = 1;
    expect(overdrawn.granted(grant('g1', 'a', 1, 3)).broken).toEqual([]);
    expect(overdrawn.granted(grant('g2', 'b')).broken).toEqual(['I2']);
  });

  it('a linger ends for seats that never lingered (I4)', () => {
    const well = fixture().granted(grant('g1'));
    const left: GrantView = { ...grant('g1'), session: '', state: 'lingering', untilMs: 9 };
    const events: LedgerEvent[] = [
      { kind: 'ended', grant: grant('g1'), reason: 'checkedIn' },
      { kind: 'lingering', grant: left },
    ];
    const change = (): void => {
      well.ledger.standing = [left];
    };
    expect(well.apply(tick, { events, change }).broken).toEqual([]);
    expect(well.checks.standing()).toEqual([]);
    expect(fixture().apply(tick, { events: [{ kind: 'lingered', grant: grant('g9') }] }).broken).toEqual(['I4']);
  });

  it('a grant ends while its client holds it (I3)', () => {
    const held = fixture().granted(grant('g1'));
    held.held.add('g1');
    expect(held.ended('g1').broken).toEqual(['I3']);
  });

  it('a grant is lost, was never given, or ends twice (I4)', () => {
    const lost = fixture().granted(grant('g1'));
    lost.ledger.standing = [];
    expect(lost.apply(tick).broken).toEqual(['I4']);
    const unknown = fixture();
    unknown.ledger.standing = [grant('g1')];
    expect(unknown.apply(tick).broken).toEqual(['I4', 'I4']);
    expect(fixture().ended('g1').broken).toEqual(['I4']);
  });

  it('a client is told of a grant that is not in the log (I4)', () => {
    const told = fixture();
    told.checks.answered('g1', 'a');
    expect(told.broken).toEqual(['I4']);
  });

  it('an entry is applied from too few disks, or differs between servers (I4)', () => {
    const few = fixture();
    few.copies = 1;
    expect(few.apply(tick).broken).toEqual(['I4']);
    expect(fixture().apply(tick).again('b', { kind: 'opened', at: 0 }).broken).toEqual(['I4']);
  });

  it('a grant is given twice (I5)', () => {
    expect(fixture().granted(grant('g1')).granted(grant('g1')).broken).toContain('I5');
  });

  it('license time runs back at one server, across servers, or leaps (I7)', () => {
    const to = (at: Fixture, ms: number) => ({
      change: () => {
        at.ledger.licenseTimeMs = ms;
      },
    });
    const back = fixture();
    back.apply(tick, to(back, 5_000)).apply(tick, to(back, 4_000));
    expect(back.broken).toContain('I7');
    const elsewhere = fixture();
    elsewhere.apply(tick, to(elsewhere, 5_000));
    elsewhere.ledger.licenseTimeMs = 0;
    elsewhere.again('b', tick, to(elsewhere, 4_000));
    expect(elsewhere.broken).toEqual(['I7']);
    const leaping = fixture();
    expect(leaping.apply(tick, to(leaping, 1)).apply(tick, to(leaping, 7_200_000)).broken).toEqual(['I7']);
    const accepted = fixture();
    accepted.apply(tick, to(accepted, 1)).apply({ kind: 'acceptTime', at: 0 }, to(accepted, 7_200_000));
    expect(accepted.broken).toEqual([]);
  });

  it('a server derives a different state or answer from the same entry (I9)', () => {
    const state = fixture().apply(tick);
    state.ledger.stateHash = 'other';
    expect(state.again('b', tick).broken).toEqual(['I9']);
    const answer = fixture().apply(tick);
    expect(answer.again('b', tick, { reply: { kind: 'rejected', code: 'X', message: '' } }).broken).toEqual(['I9']);
  });

  it('a queue serves a disconnected session, or passes a head that may still resume', () => {
    const assign: LedgerCommand = { kind: 'assign', at: 0, entry: 'q1', epoch: 1 };
    const gone = fixture();
    gone.ledger.epochs.set(session('a'), 1);
    gone.leadership = { server: 'a', term: 2, atMs: 0, index: 0 };
    gone.nowMs = 5_000;
    expect(gone.granted(grant('g1'), assign, true).broken).toEqual(['queue']);
    const passed = fixture();
    passed.leadership = { server: 'a', term: 2, atMs: 0, index: 0 };
    passed.ledger.head = session('h');
    passed.nowMs = 500;
    expect(passed.granted(grant('g1'), { ...checkout, pastQueue: true }).broken).toEqual(['queue']);
    const waited = fixture();
    waited.leadership = passed.leadership;
    waited.ledger.head = session('h');
    waited.nowMs = 1_000;
    expect(waited.granted(grant('g1'), { ...checkout, pastQueue: true }).broken).toEqual([]);
  });
});
