import type { GrantView, LedgerEvent, LedgerSummary, QueueView } from '@lic/core';
import { ledgerLimits } from '@lic/core/internal';
import { serviceLimitsVersion } from '@lic/core/internal/ledger';
import { limits } from '@lic/overload';
import { expect, it } from 'vitest';
import { AddressShares } from './address-shares.ts';

const entry = (session: string, feature = 'compare') => ({ session, feature }) as QueueView;
const queued = (session: string, feature?: string): LedgerEvent => ({
  kind: 'queued',
  entry: entry(session, feature),
  user: 'u',
  host: 'h',
});

function ledgerOf(standing: readonly QueueView[], ledgerVersion: number = serviceLimitsVersion) {
  return {
    queueOf: (session: string) => standing.filter((place) => place.session === session),
    queueNameOf: (feature: string) => feature,
    summary: () => ({ ledgerVersion }) as LedgerSummary,
  };
}

function makeShares(standing: readonly QueueView[] = []) {
  return new AddressShares(ledgerOf(standing), { clientLimits: { sessionsPerAddress: 2, waitingPerAddress: 2 } });
}

it('limits sessions per address, and frees a slot when one ends', () => {
  const shares = makeShares();
  shares.bound('a', '10.0.0.1');
  shares.bound('b', '10.0.0.1');
  shares.bound('b', '10.0.0.1');
  expect([shares.mayOpen('10.0.0.1'), shares.mayOpen('10.0.0.2')]).toEqual([false, true]);
  shares.applied({ kind: 'sessionEnded', session: 'a', reason: 'reclaimed' });
  expect([shares.mayOpen('10.0.0.1'), shares.knows('a'), shares.knows('b')]).toEqual([true, false, true]);
});

it('limits queue places per address and feature, and frees one on a grant or cancel', () => {
  const shares = makeShares();
  shares.bound('a', '10.0.0.1');
  for (const feature of ['compare', 'compare', 'merge']) shares.applied(queued('a', feature));
  const may = () => [
    shares.mayWait('10.0.0.1', 'compare'),
    shares.mayWait('10.0.0.1', 'merge'),
    shares.mayWait('10.0.0.2', 'compare'),
  ];
  shares.applied({ kind: 'granted', grant: { session: 'a', feature: 'compare' } as GrantView, fromQueue: false });
  expect(may()).toEqual([false, true, true]);
  shares.applied({ kind: 'granted', grant: { session: 'a', feature: 'compare' } as GrantView, fromQueue: true });
  expect(may()).toEqual([true, true, true]);
  shares.applied(queued('a'));
  shares.applied({ kind: 'unqueued', entry: entry('a'), why: 'waitOver' });
  expect(may()).toEqual([true, true, true]);
});

it('gives the checkouts that wait for a limit a quota of their own, until they are granted', () => {
  const shares = makeShares();
  shares.bound('a', '10.0.0.1');
  const add = (id: string): void =>
    shares.applied({ kind: 'queued', entry: { ...entry('a'), id, limit: 'waiting' }, user: 'u', host: 'h' });
  for (let at = 1; at < limits.quotas.limitWaitersPerAddress; at++) add(`q${at}`);
  expect(shares.mayWait('10.0.0.1', 'compare')).toBe(true);
  add('q0');
  expect([shares.mayWait('10.0.0.1', 'compare'), shares.mayWait('10.0.0.2', 'compare')]).toEqual([false, true]);
  const grant = { session: 'a', feature: 'compare' } as GrantView;
  shares.applied({ kind: 'granted', grant, fromQueue: true, place: 'q0' });
  expect(shares.mayWait('10.0.0.1', 'compare')).toBe(true);
});

it('counts a session of an earlier term once it resumes, and follows it to another address', () => {
  const shares = makeShares([entry('a'), entry('a')]);
  expect(shares.mayWait('10.0.0.1', 'compare')).toBe(true);
  shares.bound('a', '10.0.0.1');
  expect(shares.mayWait('10.0.0.1', 'compare')).toBe(false);
  shares.bound('a', '10.0.0.2');
  expect([shares.mayWait('10.0.0.1', 'compare'), shares.mayWait('10.0.0.2', 'compare')]).toEqual([true, false]);
});

it.each([
  [serviceLimitsVersion - 1, ledgerLimits.smallQueuePerFeatureMax],
  [serviceLimitsVersion, ledgerLimits.queuePerFeatureMax],
])('leaves a tenth of a queue to other addresses under ledger version %i', (version, places) => {
  const shares = new AddressShares(ledgerOf([], version), {});
  shares.bound('a', '10.0.0.1');
  let taken = 0;
  for (; shares.mayWait('10.0.0.1', 'compare'); taken++) shares.applied(queued('a'));
  expect(taken).toBe(0.9 * places);
});

it('keeps a configured share of the queue while an upgrade is held', () => {
  const shares = new AddressShares(ledgerOf([], serviceLimitsVersion - 1), { clientLimits: { waitingPerAddress: 2 } });
  shares.bound('a', '10.0.0.1');
  shares.applied(queued('a'));
  expect(shares.mayWait('10.0.0.1', 'compare')).toBe(true);
});

it('frees the place of a checkout that began to wait for a limit only after it was queued', () => {
  const shares = makeShares();
  shares.bound('a', '10.0.0.1');
  const places = ['q1', 'q2'].map((id) => ({ ...entry('a'), id }));
  for (const place of places) shares.applied({ kind: 'queued', entry: place, user: 'u', host: 'h' });
  expect(shares.mayWait('10.0.0.1', 'compare')).toBe(false);
  shares.applied({ kind: 'unqueued', entry: { ...places[0]!, limit: 'waiting' }, why: 'waitOver' });
  expect(shares.mayWait('10.0.0.1', 'compare')).toBe(true);
});

it('counts a checkout that no longer waits for a limit as an ordinary waiter of its next address', () => {
  const places = ['q1', 'q2'].map((id) => ({ ...entry('a'), id }));
  const standing: QueueView[] = [];
  const shares = makeShares(standing);
  shares.bound('a', '10.0.0.1');
  for (const place of places)
    shares.applied({ kind: 'queued', entry: { ...place, limit: 'waiting' }, user: 'u', host: 'h' });
  standing.push(...places);
  shares.bound('a', '10.0.0.2');
  expect([shares.mayWait('10.0.0.1', 'compare'), shares.mayWait('10.0.0.2', 'compare')]).toEqual([true, false]);
});
