import { errorMessage } from '@lic/interfaces';
import { failureCause } from '../files/failure-cause.ts';
import { shownPathOf } from '../files/read-file.ts';
import { unusableConfig } from '../system/usage-error.ts';

/**
 * Awaits the reading of a path named in the configuration. If that fails, throws `CONFIG_INVALID` with the key, its
 * value and what was expected. The value is not questioned if the system has failed, and unrelated errors pass through.
 */
export async function asConfigError<Value>(
  key: string,
  value: string,
  expected: string,
  reading: Promise<Value>,
): Promise<Value> {
  return reading.catch((error: unknown) => {
    const cause = failureCause(error);
    if (cause === 'unrelated') throw error;
    if (cause === 'system') throw unusableConfig(`${key}: ${errorMessage(error)}`, error);
    const what = `${key}: got ${JSON.stringify(shownPathOf(error, value))}; expected ${expected}`;
    throw unusableConfig(`${what}: ${errorMessage(error)}`, error);
  });
}
