import { LicError } from '@lic/interfaces';
import { expect, test } from 'vitest';
import type { Source } from '../sources/source.ts';
import { nextStep, type Progress, type Step } from './next-step.ts';

const outage = new LicError('NO_SERVER', 'No server has answered.');
const full = new LicError('NO_SEATS', 'All seats are taken.');
const lacking = new LicError('UNKNOWN_FEATURE', 'The feature is not licensed.');
const foreign = new LicError('SERVER_NOT_TRUSTED', "The servers are another vendor's.", {
  details: { servers: [{ code: 'SERVER_NOT_TRUSTED', vendor: 'other' }] },
});
const unverifiable = new LicError('CRYPTO_UNSUPPORTED', "The platform can't verify signatures.", {
  details: { servers: [{ code: 'CRYPTO_UNSUPPORTED', vendor: 'acme' }] },
});
const tooOld = new LicError('UPGRADE_REQUIRED', 'The servers need an upgrade.');
const refusedKey = new LicError('LICENSE_KEY_REVOKED', 'The license key was revoked.');

const outageEndMs = 60_000;

function source(kind: Source['kind'], name: Source['name']['kind'], servers?: Source['servers']): Source {
  return { kind, name: { kind: name }, ...(servers && { servers }), run: () => expect.unreachable() };
}

const afterOutage = { wasReached: false, outage: { error: outage, untilMs: outageEndMs } };
const file = source('license', 'file');
const trial = source('license', 'trial');
const site = source('servers', 'server', { wasReached: true });
const hosted = source('hosted', 'server', { wasReached: true });
const down = source('servers', 'server', afterOutage);
const alsoDown = source('servers', 'server', afterOutage);
const hostedDown = source('hosted', 'server', afterOutage);
const secondTry = { ...hostedDown, secondTryOf: hostedDown };

/** A source, and what has become of it so far. */
interface Entry {
  readonly source: Source;
  readonly state: 'waiting' | 'served' | 'failed' | 'postponed' | 'failedLast';
  readonly error?: LicError;
}

const waiting = (one: Source): Entry => ({ source: one, state: 'waiting' });
const served = (one: Source): Entry => ({ source: one, state: 'served' });
const failed = (one: Source, error: LicError): Entry => ({ source: one, state: 'failed', error });
const postponed = (one: Source): Entry => ({ source: one, state: 'postponed', error: outage });
const failedLast = (one: Source, error: LicError): Entry => ({ source: one, state: 'failedLast', error });

function progressOf(entries: readonly Entry[]): Progress<Source> {
  const inState = (...states: Entry['state'][]) =>
    entries.filter(({ state }) => states.includes(state)).map((entry) => entry.source);
  return {
    sources: entries.map((entry) => entry.source).filter((one) => one !== trial),
    asked: new Set(inState('served', 'failed', 'failedLast')),
    postponed: inState('postponed', 'failedLast'),
    failures: new Map(entries.flatMap((entry) => (entry.error ? [[entry.source, entry.error]] : []))),
    served: inState('served'),
    wants: 'first',
    trial: 'present',
    vendor: 'acme',
    nowMs: 0,
  };
}

const ask = (one: Source): Step<Source> => ({ kind: 'ask', source: one });
const startTrial = { kind: 'askTrial', use: 'mayStart' } as const;
const begunTrial = { kind: 'askTrial', use: 'ifBegun' } as const;
const end = { kind: 'end' } as const;
const unused = { trial: 'notBegun' } as const;
const listing = { wants: 'all' } as const;

test.for<[string, Entry[], Step<Source>, Partial<Progress<Source>>?]>([
  ['the first source goes first', [waiting(file), waiting(site)], ask(file)],
  ['a failure leads to the next source', [failed(file, full), waiting(site)], ask(site)],
  ['a result ends the call', [served(file), waiting(site)], end],
  ['a recent outage postpones a source', [waiting(down)], { kind: 'postpone', source: down, error: outage }],
  ['an old outage does not', [waiting(down)], ask(down), { nowMs: outageEndMs }],
  ['a second try is never postponed', [waiting(secondTry)], ask(secondTry)],
  ['other sources go before postponed ones', [postponed(down), waiting(site)], ask(site)],
  ['the trial starts without any source', [], startTrial],
  ['a call without a trial ends', [failed(file, lacking)], end, { trial: 'none' }],
  ["the vendor's own servers rule out the trial", [failed(site, lacking)], end],
  ["so do those that can't be verified", [failed(down, unverifiable)], end],
  ['hosted seats that lack the feature do not', [failed(hosted, lacking)], startTrial],
  ['servers that need an upgrade do', [failed(site, tooOld)], end],
  ['hosted seats that need an upgrade do', [failed(hosted, tooOld)], end],
  ['a trial that has begun goes before postponed servers', [postponed(down)], begunTrial],
  ['an unused trial does not', [postponed(down)], ask(down), unused],
  ['the trial is asked once', [postponed(down), failed(trial, full)], ask(down)],
  ['an answer of other servers spares postponed ones', [postponed(down), failed(site, full)], end],
  ['a refused license key does not', [postponed(down), failed(hosted, refusedKey)], ask(down), unused],
  ['postponed hosted seats are asked anyway', [postponed(hostedDown), failed(site, full)], ask(hostedDown)],
  ['postponed servers are asked in a row', [failedLast(down, foreign), postponed(alsoDown)], ask(alsoDown)],
  ["another vendor's servers let the trial start at last", [failedLast(down, foreign)], startTrial, unused],
  ['a lasting outage does not', [failedLast(down, outage)], end, unused],
  ['a listing goes on after a result', [served(file), waiting(site)], ask(site), listing],
  ['a listing adds the trial to hosted seats', [served(hosted)], startTrial, listing],
  ['a listing adds no trial to servers', [served(site)], end, listing],
  ['a listing with a result spares postponed servers', [served(file), postponed(down)], end, { ...listing, ...unused }],
  ['a listing ends with the trial', [postponed(down), served(trial)], end, listing],
  ['a listing ends with a second try', [served(secondTry)], end, listing],
])('%s', ([, entries, step, more]) => {
  expect(nextStep({ ...progressOf(entries), ...more })).toEqual(step);
});
