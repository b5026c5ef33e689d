// One request for each text that the ledger stores for a denial or a refusal.
import type { PolicyDocument } from '../../policy/document.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { licenseKeyCredential } from '../contract/personal-keys.ts';
import type { LedgerReply, LedgerResult } from '../contract/replies.ts';
import {
  anyHash,
  type CheckoutOptions,
  LedgerFixture,
  licenseText,
  sessionId,
  startMs,
  type TestClient,
  type TestFeature,
} from './ledger-fixture.ts';

const borrow = { longestSeconds: 86_400, countMax: 2 };
const features: readonly TestFeature[] = [
  { name: 'anchor', count: 9 },
  { name: 'cad', count: 2, borrow },
  { name: 'solo', count: 1, borrow: { longestSeconds: 7200, countMax: 1 } },
  { name: 'shared', count: 1, sharedBy: ['user', 'host'], borrow },
  { name: 'displays', count: 1, sharedBy: ['user', 'host', 'display'], borrow },
  { name: 'pair', count: 1, sharedBy: ['user', 'host'], sharersMax: 2, borrow },
  { name: 'overdrawn', count: 1, overdraft: 1, sharedBy: ['user', 'host'], borrow },
  { name: 'extra', count: 1, overdraft: 1 },
  { name: 'named', count: 1, named: { changesMax: 0, per: 'month' } },
  { name: 'moved', count: 2, named: { changesMax: 5, per: 'month' } },
  { name: 'units', count: 2, overdraft: 1, metered: 'month' },
  { name: 'old', count: 1, expiresAt: '2026-02-01' },
  { name: 'future', count: 1, startsAt: '2027-01-01' },
  { name: 'maintained', count: 1, supportedUntil: '2026-01-31' },
  { name: 'credits', count: 3, tokens: ['left', 'right'].map((name) => ({ name, version: '1.0', tokens: 2 })) },
];

type Rule = Omit<PolicyDocument['rules'][number], 'line' | 'feature'>;

/** A ledger in which Ann and Bob have sessions, so that it stores their denials. */
class Site extends LedgerFixture {
  readonly ann = this.client('ann', { user: 'ann', host: 'ws1' });
  readonly bob = this.client('bob', { user: 'bob', host: 'ws2' });

  constructor(ledgerVersion: number) {
    super(features, { ledgerVersion });
    this.ann.take('anchor');
    this.bob.take('anchor');
  }

  /** Loads a policy with one rule for "cad". */
  rule(rule: Rule): this {
    const rules = [{ line: 3, feature: 'cad', ...rule }];
    this.run({ kind: 'policy', text: '# policy', document: { groups: {}, hostGroups: {}, rules } });
    return this;
  }

  /** Bob checks out, and then Ann. */
  afterBob(feature: string, count: number, request: CheckoutOptions = {}): LedgerReply {
    this.bob.take(feature, { count });
    return this.ann.checkout(feature, request);
  }

  /** Ann checks out with a personal key, after the key "first" was issued to `name`. */
  withKey(credential: string, name: string, untilMs?: number): LedgerReply {
    this.run({ kind: 'userAdd', users: [{ name, key: 'first' }], ...(untilMs !== undefined && { untilMs }) });
    return this.ann.checkout('cad', { credential });
  }
}

/** The limits that apply instead under earlier ledger versions. */
const earlierLimits: Partial<Record<keyof typeof ledgerLimits, keyof typeof ledgerLimits>> = {
  grantsPerSessionMax: 'smallGrantsPerSessionMax',
  queuePerFeatureMax: 'smallQueuePerFeatureMax',
};

/** Runs `request` under a lower limit, since the real ones take up to a million records. */
export function limited(limit: keyof typeof ledgerLimits, value: number, request: () => LedgerReply): LedgerReply {
  const real = { ...ledgerLimits };
  Object.assign(ledgerLimits, { [limit]: value, [earlierLimits[limit] ?? limit]: value });
  try {
    return request();
  } finally {
    Object.assign(ledgerLimits, real);
  }
}

/** The denial with which a command ends a queued checkout. */
function unqueued({ events, reply }: LedgerResult): LedgerReply {
  for (const event of events)
    if (event.kind === 'unqueued' && event.denial !== undefined)
      return { kind: 'denied', epoch: 1, denial: event.denial };
  return reply;
}

function borrowBesideCheckout(client: TestClient, feature: string, request: CheckoutOptions = {}): LedgerReply {
  client.take(feature, request);
  return client.borrow(feature);
}

const id = sessionId('id');
const wait = { waitMs: 1000 };
const withoutCad = features.filter(({ name }) => name !== 'cad');

type Cases = Readonly<Record<string, (site: Site) => LedgerReply>>;

/** The cases that release 0.9.0 has, with ledger version 14. */
export const releasedCases: Cases = {
  'all seats in use': (site) => site.afterBob('cad', 2),
  'the only seat in use': (site) => site.afterBob('solo', 1),
  'overdraft in use': (site) => site.afterBob('extra', 2),
  'others are queued': (site) => {
    site.afterBob('cad', 1, { count: 2, ...wait });
    return site.bob.checkout('cad');
  },
  'no seat to borrow': ({ ann, bob }) => {
    bob.take('cad', { count: 2 });
    return ann.borrow('cad');
  },
  'named seat in use': (site) => {
    site.run({ kind: 'name', feature: 'moved', user: 'bob' });
    site.ann.take('moved');
    site.run({ kind: 'name', feature: 'moved', user: 'cy', free: 'ann' });
    return site.client('cy', { user: 'cy' }).checkout('moved');
  },
  reserved: (site) => site.rule({ kind: 'reserve', by: 'user', name: 'cy', count: 1 }).afterBob('cad', 1),
  'max reached': (site) => {
    site.rule({ kind: 'max', by: 'user', name: '*', count: 1 }).ann.take('cad');
    return site.ann.checkout('cad');
  },
  excluded: (site) => site.rule({ kind: 'exclude', by: 'user', name: 'ann' }).ann.checkout('cad'),
  'not included': (site) => site.rule({ kind: 'include', by: 'user', name: 'bob' }).ann.checkout('cad'),
  'not named': (site) => site.afterBob('named', 1),
  'no changes left': (site) => {
    site.bob.checkin(site.bob.take('named'));
    site.run({ kind: 'name', feature: 'named', free: 'bob' });
    return site.ann.checkout('named');
  },
  'wait over': (site) => {
    site.afterBob('cad', 2, wait);
    site.atMs += 2000;
    return unqueued(site.run({ kind: 'tick' }));
  },
  'count too high': ({ ann }) => ann.checkout('solo', { count: 3 }),
  'minimum too high': ({ ann }) => ann.checkout('cad', { count: 4, countMin: 3 }),
  'unknown feature': ({ ann }) => ann.checkout('other'),
  'feature removed': (site) => {
    site.afterBob('cad', 2, wait);
    return unqueued(site.run({ kind: 'install', license: licenseText(withoutCad), licenseHash: anyHash }));
  },
  'version too high': ({ ann }) => ann.checkout('cad', { version: '2.0' }),
  'release too new': ({ ann }) => ann.checkout('maintained', { releasedAt: '2026-03-01' }),
  'release without a date': ({ ann }) => ann.checkout('maintained'),
  'not started': ({ ann }) => ann.checkout('future'),
  expired: ({ ann }) => ann.checkout('old'),
  'not open yet': (site) => {
    site.run({ kind: 'recover' });
    return site.ann.checkout('cad');
  },
  'halted checkout': ({ ann }) => ann.checkout('cad', { isHalted: true }),
  'halted consumption': ({ ann }) => ann.consume('units', { isHalted: true }),
  'other instance': (site) => {
    site.run({ kind: 'yield', on: true });
    return site.ann.checkout('cad');
  },
  'queue full': (site) =>
    limited('queuePerFeatureMax', 2, () => {
      site.afterBob('cad', 2, wait);
      site.ann.checkout('cad', wait);
      return site.ann.checkout('cad', wait);
    }),
  'too many grants': ({ ann }) =>
    limited('grantsPerSessionMax', 2, () => {
      ann.take('cad');
      return ann.checkout('cad');
    }),
  'too many sessions': (site) => limited('sessionsMax', 2, () => site.client('cy').checkout('cad')),
  'invalid count': ({ ann }) => ann.checkout('cad', { count: 0 }),
  'invalid minimum': ({ ann }) => ann.checkout('cad', { countMin: 2 }),
  'invalid wait': ({ ann }) => ann.checkout('cad', { waitMs: 86_400_001 }),
  'invalid version': ({ ann }) => ann.checkout('cad', { version: 'new' }),
  'invalid release': ({ ann }) => ann.checkout('cad', { releasedAt: 'today' }),
  'feature listed twice': ({ ann }) => ann.checkout('cad', { more: [{ feature: 'cad', count: 1 }] }),
  'several features queued': ({ ann }) => ann.checkout('cad', { more: [{ feature: 'solo', count: 1 }], ...wait }),
  'named seats booked': ({ ann }) => ann.checkout('named', { book: true, booking: anyHash }),
  'borrow in the past': ({ ann }) => ann.borrow('cad', { untilMs: startMs }),
  'borrow not licensed': ({ ann }) => ann.borrow('extra'),
  'borrower excluded': (site) => site.rule({ kind: 'excludeBorrow', by: 'user', name: 'ann' }).ann.borrow('cad'),
  'borrower not included': (site) => site.rule({ kind: 'includeBorrow', by: 'user', name: 'bob' }).ann.borrow('cad'),
  'borrow too long for the license': ({ ann }) => ann.borrow('cad', { untilMs: startMs + 2 * 86_400_000 }),
  'borrow too long for the policy': (site) =>
    site.rule({ kind: 'borrow', borrow: { longestMs: 60_000 } }).ann.borrow('cad'),
  'borrow limit of the license': ({ ann, bob }) => {
    bob.borrow('solo');
    return ann.borrow('solo');
  },
  'borrow limit of the policy': (site) => {
    site.rule({ kind: 'borrow', borrow: { countMax: 1 } }).bob.borrow('cad');
    return site.ann.borrow('cad');
  },
  'seats kept from borrowers': (site) => site.rule({ kind: 'borrow', borrow: { keep: 2 } }).ann.borrow('cad'),
  'too many borrows': ({ ann, bob }) =>
    limited('borrowsMax', 2, () => {
      bob.borrow('cad');
      bob.borrow('solo');
      return ann.borrow('cad');
    }),
  metered: ({ ann }) => ann.checkout('units'),
  'not metered': ({ ann }) => ann.consume('cad'),
  'used up': ({ ann, bob }) => {
    bob.consume('units', { count: 3 });
    return ann.consume('units');
  },
  'too many consumptions': ({ ann, bob }) =>
    limited('consumptionsMax', 2, () => {
      bob.consume('units');
      bob.consume('units');
      return ann.consume('units');
    }),
  'key removed': (site) => site.withKey('unknown', 'ann'),
  'key expired': (site) => site.withKey('first', 'ann', startMs),
  'key replaced': (site) => {
    site.withKey('first', 'ann');
    site.run({ kind: 'userAdd', users: [{ name: 'ann', key: 'second' }], replace: true });
    return site.ann.checkout('cad', { credential: 'first' });
  },
  'key required': (site) => {
    site.run({ kind: 'userRequire', on: true });
    return site.withKey(licenseKeyCredential, 'ann');
  },
  'key of another user': (site) => site.withKey('first', 'bob'),
  'borrow id in use': ({ ann, bob }) => {
    bob.borrow('cad', { borrow: id });
    return ann.borrow('cad', { borrow: id });
  },
  'borrow id returned': (site) => {
    site.ann.borrow('cad', { borrow: id });
    site.run({ kind: 'return', borrow: id });
    return site.ann.borrow('cad', { borrow: id });
  },
  'consumption id refunded': (site) => {
    site.ann.consume('units', { consumption: id });
    site.run({ kind: 'return', borrow: id });
    return site.ann.consume('units', { consumption: id });
  },
};

/** The cases whose texts are new in ledger version 15. */
export const version15Cases: Cases = {
  'always reserved': (site) =>
    site.rule({ kind: 'reserve', by: 'user', name: 'cy', count: 1 }).ann.checkout('cad', { count: 2, ...wait }),
  'too few tokens for both': ({ ann }) => ann.checkout('left', { more: [{ feature: 'right', count: 1 }] }),
  'own seat not shared': ({ ann }) => borrowBesideCheckout(ann, 'solo'),
  'own seat on another host': (site) => {
    site.client('laptop', { user: 'ann' }).take('shared');
    return site.ann.borrow('shared');
  },
  'own seat on another display': ({ ann }) => borrowBesideCheckout(ann, 'displays', { display: ':1' }),
  'own seat has all its sharers': ({ ann }) => {
    ann.take('pair');
    return borrowBesideCheckout(ann, 'pair');
  },
  'own seat in overdraft': ({ ann, bob }) => {
    bob.take('overdrawn');
    return borrowBesideCheckout(ann, 'overdrawn');
  },
  'own seat ending': (site) => {
    site.run({ kind: 'revoke', grants: [site.ann.take('shared')], reason: 'maintenance' });
    return site.ann.borrow('shared');
  },
  'own seat already borrowed': ({ ann }) => {
    borrowBesideCheckout(ann, 'shared');
    return ann.borrow('shared');
  },
};

/** Runs a case in a new ledger. `hash` is the state hash after it. */
export function runCase(run: Cases[string], ledgerVersion: number): { reply: LedgerReply; hash: string } {
  const site = new Site(ledgerVersion);
  return { reply: run(site), hash: site.ledger.hash() };
}

/** What the ledger stores of a reply in words: the code, the message and the rule. */
export function storedText(reply: LedgerReply): string {
  if (reply.kind !== 'denied') return `${reply.kind}: ${'message' in reply ? reply.message : ''}`;
  const { code, message, rule } = reply.denial;
  return `${code}: ${message} [${rule?.where} = ${rule?.text}]`;
}
