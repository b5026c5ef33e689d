import type { Access } from '@lic/core/internal';

/** A request that an administrator has sent. */
export interface Change {
  /** The true time of its answer. It is at infinity until then, and stays there if the database may lose the change. */
  sureMs: number;
}

/** What an administrator knows about a personal key. */
export interface IssuedKey {
  readonly name: string;
  readonly access: Access;
  readonly issue: Change;
  /** The later requests that give its name a new key. */
  readonly replacements: Change[];
  /** The later requests that remove its name. */
  readonly removals: Change[];
}

/** What a user has entered into the product. */
export type EnteredKey = IssuedKey | 'licenseKey';

/** A request that sets whether seats need a personal key. */
export interface SwitchChange extends Change {
  readonly isRequired: boolean;
}

/** `valid`, or the code of the denial that a key gets. `unknown`: the database may have lost the key. */
type Standing = 'valid' | 'unknown' | 'KEY_REMOVED' | 'KEY_REPLACED' | 'KEY_REQUIRED';

/** All standings that a key may have had between `sinceMs` and now. */
export function standingsOf(key: EnteredKey, switches: readonly SwitchChange[], sinceMs: number): Standing[] {
  const isSure = ({ sureMs }: Change): boolean => sureMs <= sinceMs;
  if (key === 'licenseKey') {
    const settings = [false, ...switches.map(({ isRequired }) => isRequired)];
    return settings.slice(switches.findLastIndex(isSure) + 1).map((isOn) => (isOn ? 'KEY_REQUIRED' : 'valid'));
  }
  const standings: Standing[] = isSure(key.issue) ? [] : ['unknown'];
  if (key.removals.length > 0) standings.push('KEY_REMOVED');
  if (key.removals.some(isSure)) return standings;
  if (key.replacements.length > 0) standings.push('KEY_REPLACED');
  if (!key.replacements.some(isSure)) standings.push('valid');
  return standings;
}
