import { licenseLimits } from '@lic/core/internal';

/**
 * Converts a name to one that is valid in a license. `prefix` is prepended if the name does not begin with a letter or
 * digit.
 */
export function plainName(name: string, prefix: string): string {
  return name
    .replaceAll(/[^A-Za-z0-9._-]/g, '_')
    .replace(/^(?=[^A-Za-z0-9])/, prefix)
    .slice(0, licenseLimits.nameCharsMax);
}
