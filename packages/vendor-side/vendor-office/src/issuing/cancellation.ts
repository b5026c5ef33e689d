import { cancellationMark } from '@lic/core/internal';
import { type Day, dateOf, dayOf } from '../input/calendar.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { headsOf } from '../journal/forks.ts';
import type { CustomerHistory } from '../journal/journal.ts';
import { machinesOf } from '../journal/machines.ts';
import { type Concern, concern } from './concern.ts';
import { quantitiesOf } from './holdings/holding.ts';
import { hasStep, type Step } from './steps.ts';

// A cancellation is an ordinary entry whose file has already expired, and a revocation. So a clone of the office with
// an earlier release sees that nothing is left, too.

/** The only feature of a cancellation's file. A license must have one. */
export function expiredFeature(today: Day) {
  return { ...cancellationMark, count: 1, expiresAt: dateOf(today - 1) };
}

/** Whether a correction has left nothing in effect. */
export function grantsNothing({ lastDay, at }: Pick<LicenseEntry, 'lastDay' | 'at'>): boolean {
  return dayOf(lastDay) < dayOf(at);
}

/** The ids of activated desktops' files for the whole term. Their other files end soon without a revocation. */
export function offlineIds(history: CustomerHistory, today: Day): string[] {
  return machinesOf(history).flatMap(({ wholeUntil = '', licenseId }) =>
    wholeUntil >= dateOf(today) ? licenseId : [],
  );
}

/** The ids in a customer's files that have not ended, unless they are revoked already. */
export function idsToRevoke(history: CustomerHistory, today: Day): string[] {
  const { licenses, revocations } = history;
  const revoked = new Set(revocations.flatMap((one) => one.licenses));
  const ids = licenses.flatMap((one) => [
    ...(one.adopted ?? []),
    ...(one.sale === undefined && dayOf(one.lastDay) >= today ? one.ids : []),
  ]);
  return [...new Set([...ids, ...offlineIds(history, today)])].filter((id) => !revoked.has(id));
}

/** Warns if an order would issue the seats of a revoked license again, which is right after a leak but not a refund. */
export function revokedConcerns(steps: readonly Step[], history: CustomerHistory, today: Day): Concern[] {
  const { licenses, revocations } = history;
  const last = headsOf(licenses).at(-1);
  const revocation = revocations.find((one) => one.licenses.some((id) => last?.ids.includes(id)));
  if (last === undefined || revocation === undefined || hasStep(steps, 'reissue')) return [];
  const hasRevokedServer = last.servers.some(({ key }) => revocations.some(({ keys }) => keys.includes(key)));
  if (hasRevokedServer && hasStep(steps, 'rehost') && !hasStep(steps, 'add', 'renew', 'renewMaintenance')) return [];
  const lasting = last.holdings.filter(
    ({ renews, until, ownEnd }) => renews || (until === ownEnd && dayOf(until) >= today),
  );
  const day = revocation.at.slice(0, 10);
  return [concern('ambiguous', { code: 'grantsRevokedSeats', day, quantities: [...quantitiesOf(lasting)] })];
}
