import { type Ledger, type License, sha256Hex } from '@lic/core';
import type { RivalServer, SettingsViews } from '@lic/core/internal/ledger';
import type { RivalPriority } from '../peers/rival-priority.ts';

type LeaseLedger = Pick<Ledger, 'license' | 'summary' | 'longestHoldMs' | 'leaseExtensionMs'> &
  Pick<SettingsViews, 'earlierSettings'>;

/** Instances meet every second, and a license may have thousands of features. */
const termsHashes = new WeakMap<License, string>();

/** What an instance tells a rival about its leases. An offer has no room for those of each feature, so it has a hash. */
export function offeredLeases(ledger: LeaseLedger): NonNullable<RivalPriority['leases']> {
  const license = ledger.license();
  const terms = license === null ? '' : termsHashOf(license);
  const settings = [ledger.summary().settings, ledger.earlierSettings()].map(
    (one) => one && [one.leaseMs, one.drift, one.marginMs, one.allowShortLeases],
  );
  return {
    hash: sha256Hex(JSON.stringify([settings, terms])).slice(0, 16),
    longestHoldMs: Math.ceil(ledger.longestHoldMs()),
    extensionMs: Math.ceil(ledger.leaseExtensionMs()),
  };
}

/** What the wait for a rival's seats has to cover, beyond this ledger's own leases. */
export function rivalLeases(
  ledger: LeaseLedger,
  { leases }: Pick<RivalPriority, 'leases'>,
): Pick<RivalServer, 'leaseExtensionMs' | 'waitMsMin'> {
  if (leases === undefined) return { leaseExtensionMs: 0, waitMsMin: 0 };
  const areSame = leases.hash === offeredLeases(ledger).hash;
  return { leaseExtensionMs: leases.extensionMs, waitMsMin: areSame ? 0 : leases.longestHoldMs };
}

/** Covers only the terms that decide how long a seat is held, so that other counts or dates prolong no wait. */
function termsHashOf(license: License): string {
  const known = termsHashes.get(license);
  if (known !== undefined) return known;
  const terms = license.features
    .filter(({ leaseSeconds, suite, tokens }) => (leaseSeconds ?? suite ?? tokens) !== undefined)
    .map(({ name, leaseSeconds, suite, tokens }) => JSON.stringify([name, leaseSeconds, suite, tokens]));
  const hash = sha256Hex([...new Set(terms)].sort().join());
  termsHashes.set(license, hash);
  return hash;
}
