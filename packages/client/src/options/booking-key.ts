import type { Logger } from '@lic/interfaces';
import { environmentVariable } from '@lic/runtime/internal/input';
import { invalid } from './arguments.ts';

const isKey = (value: unknown): value is string => typeof value === 'string' && /^[\w-]{22}$/.test(value);

/**
 * Validates a booking key. Throws `INVALID_ARGUMENT`, whose message leaves out the value, since it may be most of a
 * secret.
 */
export function checkedKey(key: unknown, argument: string): string {
  if (isKey(key)) return key;
  throw invalid(argument, `"${argument}" must be the key of a booking: 22 characters of base64url.`);
}

/**
 * The booking key that checkouts send: the option, else a valid `LIC_BOOKING` on platforms that have an environment.
 */
export function shownKey(option: string | false | undefined, logger: Logger): string | undefined {
  if (option !== undefined) return option === false ? undefined : checkedKey(option, 'booking');
  const key = environmentVariable('LIC_BOOKING');
  if (isKey(key)) return key;
  if (key) logger.warn('LIC_BOOKING is ignored, because it is not 22 characters of base64url');
  return undefined;
}
