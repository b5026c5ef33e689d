import type { LicenseFeature } from '@lic/core';
import type { Cause } from '../../causes/cause.ts';
import { dateOf, dayOf } from '../../input/calendar.ts';
import { allowsOneProcess, unportableTerms } from '../local-license.ts';
import { rehostDays } from '../next-servers.ts';
import { type Draft, type DraftEntry, hasEndlessSeats } from './draft.ts';

/** Where seats run: on servers, on desktops that activate with a key, or from the file of a trial or a single seat. */
type Deployment = 'servers' | 'desktops' | 'localFile';

function deploymentOf({ sale, servers }: DraftEntry): Deployment {
  if (sale !== undefined) return sale.machines === undefined ? 'servers' : 'desktops';
  return servers.length > 0 ? 'servers' : 'localFile';
}

/** A file has terms that only the JavaScript client supports without servers. */
export function onlyForJavaScript(draft: Draft): Cause[] {
  if (deploymentOf(draft.entry) !== 'localFile') return [];
  const terms = unportableTermsIn(draft);
  return terms.length > 0 ? [{ code: 'onlyForJavaScript', terms }] : [];
}

/** A sale for desktops has terms that only the JavaScript client supports without servers. */
export function desktopsOnlyForJavaScript(draft: Draft): Cause[] {
  if (deploymentOf(draft.entry) !== 'desktops') return [];
  const terms = unportableTermsIn(draft);
  return terms.length > 0 ? [{ code: 'desktopsOnlyForJavaScript', terms }] : [];
}

/** A feature would refuse a second window of the product on the same machine. */
export function oneProcess(draft: Draft): Cause[] {
  if (deploymentOf(draft.entry) === 'servers') return [];
  const limited = featuresIn(draft).filter(allowsOneProcess);
  const names = limited.map(({ name }) => name);
  return names.length > 0 ? [{ code: 'oneProcess', names, isFirst: draft.earlier.length === 0 }] : [];
}

/** Permanent desktops still depend on the vendor's service to refresh their files. A sale gets this note once. */
export function permanentNeedsService({ catalog, order, earlier, entry }: Draft): Cause[] {
  const { days, wholeTerm = false } = catalog.activation;
  if (wholeTerm || !hasPermanentDesktops(entry)) return [];
  const lastOfSale = order.sale === true ? undefined : earlier.at(-1);
  const wasNoted = lastOfSale !== undefined && hasPermanentDesktops(lastOfSale);
  return wasNoted ? [] : [{ code: 'permanentNeedsService', days }];
}

/** A single seat leaves its machine, whose license will be revoked. */
export function oldSeatRevoked({ earlier, entry }: Draft): Cause[] {
  if (entry.sale !== undefined) return [];
  const oldHostId = earlier.at(-1)?.hostId;
  const leavesMachine = oldHostId !== undefined && oldHostId !== entry.hostId;
  return leavesMachine ? [{ code: 'oldSeatRevoked', from: dateOf(dayOf(entry.at) + rehostDays) }] : [];
}

function hasPermanentDesktops(entry: DraftEntry): boolean {
  return deploymentOf(entry) === 'desktops' && hasEndlessSeats(entry);
}

function unportableTermsIn(draft: Draft): string[] {
  return [...new Set(featuresIn(draft).flatMap(unportableTerms))];
}

function featuresIn({ licenses }: Draft): LicenseFeature[] {
  return licenses.flatMap(({ terms }) => terms.features);
}
