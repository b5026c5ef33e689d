import type { LicenseEntry } from '../journal/entries.ts';
import { hasStep, type Step } from './steps.ts';

/** The journal's reason for each kind of step that is not recorded under its own name. */
const reasonByKind: Partial<Record<Step['kind'], string | []>> = {
  begin: 'startOver',
  newServers: [],
  renewMaintenance: 'maintenance',
  grow: 'rehost',
  moveTriad: 'rehost',
  moveSeat: 'rehost',
  rename: 'amend',
  bindHosts: 'amend',
  unbindHosts: 'amend',
  supersede: 'amend',
  chooseTerms: 'amend',
};

/** Why a file is issued, as the journal records it. */
export function reasonsOf(steps: readonly Step[], last: LicenseEntry | undefined): string[] {
  if (last !== undefined) return [...new Set(steps.flatMap(({ kind }) => reasonByKind[kind] ?? kind))];
  if (hasStep(steps, 'sale')) return ['first', 'sale'];
  return hasStep(steps, 'trial') ? ['first', 'trial'] : ['first'];
}
