import type { Ledger, PersonalKeyView } from '@lic/core';
import { type Notice, notice } from '@lic/protocol';
import { dayMs } from '@lic/runtime/internal/durations';

/** How long before an expiry, and after a restore, the administrator is told. */
const shownMs = 14 * dayMs;
const namesShownMax = 5;

const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

/** The notices about the current personal keys. */
export function keyNotices(ledger: Pick<Ledger, 'personalKeys' | 'userKey'>, nowMs: number): Notice[] {
  const keys = ledger.personalKeys?.() ?? [];
  return [...expiryNotices(keys, nowMs), ...spellingNotices(keys, ledger)];
}

/** One notice for each day on which keys expire, so that an acknowledgement hides no later expiry. */
function expiryNotices(keys: readonly PersonalKeyView[], nowMs: number): Notice[] {
  const namesByDay = new Map<string, string[]>();
  for (const { name, untilMs } of keys) {
    if (untilMs === undefined || untilMs <= nowMs || untilMs > nowMs + shownMs) continue;
    const day = dayOf(untilMs);
    const names = namesByDay.get(day) ?? [];
    names.push(name);
    namesByDay.set(day, names);
  }
  return [...namesByDay]
    .sort(([one], [other]) => one.localeCompare(other))
    .map(([day, names]) => notice('KEYS_EXPIRING', expiryText(names, day), { about: day }));
}

function expiryText(names: readonly string[], day: string): string {
  const shown = names.slice(0, namesShownMax).join(', ');
  if (names.length === 1) return `The personal key of ${shown} expires on ${day} (UTC).`;
  const more = names.length > namesShownMax ? ` and ${names.length - namesShownMax} more` : '';
  return `The personal keys of ${shown}${more} expire on ${day} (UTC).`;
}

/** The notice that users have keys under several spellings. An acknowledgement lasts until their number changes. */
function spellingNotices(keys: readonly PersonalKeyView[], ledger: Pick<Ledger, 'userKey'>): Notice[] {
  const spellings = new Map<string, string[]>();
  for (const { name } of keys) {
    const user = ledger.userKey?.(name) ?? name;
    spellings.set(user, [...(spellings.get(user) ?? []), name]);
  }
  const shared = [...spellings.values()].filter((names) => names.length > 1).map((names) => names.join(' and '));
  if (shared.length === 0) return [];
  const more = shared.length > namesShownMax ? `; and ${shared.length - namesShownMax} more` : '';
  const text = `These names have separate personal keys, but count as one user because they differ only in case or by a listed domain: ${shared.slice(0, namesShownMax).join('; ')}${more}.`;
  return [notice('KEYS_DIFFER_IN_CASE', text, { about: String(shared.length) })];
}

/** The notice that a restore may have undone removals. */
export function restoreNotices(restoredAtMs: number | undefined, nowMs: number): Notice[] {
  if (restoredAtMs === undefined || nowMs >= restoredAtMs + shownMs) return [];
  const text = `These hosted seats were restored from a backup on ${dayOf(restoredAtMs)} (UTC). Recent changes may have been lost: removed personal keys may work again, the license key may be accepted for checkouts again, and the newest keys may be missing.`;
  return [notice('KEYS_RESTORED', text, { about: String(restoredAtMs) })];
}
