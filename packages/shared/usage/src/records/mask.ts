import { sha256Hex, type UsageRecord, type UsageRecordHead } from '@lic/core';
import type { PolicyLookup } from '@lic/core/internal/policy-text';
import { policyOf, userKeyUnder } from './policy-of.ts';

/** The hex digits of a pseudonym. With a million names, one report in a few hundred has a collision. */
const pseudonymChars = 12;

/** The most pseudonyms that are remembered. Others are computed again. */
const knownMax = 100_000;

/** Fields that may contain names, and hashes, which would confirm a guessed name. */
const revealing = ['note', 'text', 'about', 'project', 'label', 'request', 'hash', 'after'];

/** A usage record without the fields of the hash chain. */
export type UnchainedRecord = UsageRecordHead & UsageRecord;

/**
 * Returns a function that replaces user and host names with pseudonyms derived from `secret`. It also removes the other
 * fields that may contain names, such as an administrator's notes and the text of the policy. The spellings of a
 * user get one pseudonym, according to `ignoreCase` and `domains` in the last policy that was passed.
 *
 * @param secret Should be random and never stored, so that pseudonyms can't be computed from a list of names.
 */
export function createMask(secret: string): (record: UnchainedRecord) => UnchainedRecord {
  const known = new Map<string, string>();
  let policy: PolicyLookup | undefined;
  const pseudonym = (what: 'user' | 'host', name: string): string => {
    const key = `${what}\n${what === 'user' ? userKeyUnder(policy, name) : name}`;
    const mask = known.get(key) ?? `${what}-${sha256Hex(`${secret}\n${key}`).slice(0, pseudonymChars)}`;
    if (known.size === knownMax) known.clear();
    known.set(key, mask);
    return mask;
  };
  return (record) => {
    if (record.kind === 'policy' && typeof record.text === 'string') policy = policyOf(record.text);
    const shown = Object.fromEntries(Object.entries(record).filter(([name]) => !revealing.includes(name)));
    const user = 'user' in record ? { user: pseudonym('user', record.user ?? '') } : {};
    const from = record.kind === 'seatNamed' && 'from' in record ? { from: pseudonym('user', record.from ?? '') } : {};
    const via = 'via' in record ? { via: pseudonym('user', record.via ?? '') } : {};
    const host = 'host' in record ? { host: pseudonym('host', record.host ?? '') } : {};
    const by = 'by' in record ? { by: pseudonym('user', record.by) } : {};
    const name = 'name' in record ? { name: pseudonym('user', record.name) } : {};
    return { ...shown, ...user, ...from, ...via, ...host, ...by, ...name } as UnchainedRecord;
  };
}
