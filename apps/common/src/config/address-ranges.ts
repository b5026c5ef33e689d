import { parseAddressRanges } from '@lic/core/internal/policy';
import { usageError } from '../system/usage-error.ts';

/** Parses the IP addresses and ranges of a command's option. Throws `USAGE`. */
export function rangesOf(option: string, texts: readonly string[]): NonNullable<ReturnType<typeof parseAddressRanges>> {
  const ranges = parseAddressRanges(texts);
  if (ranges === undefined) throw usageError(`${option} needs an IP address, or a range such as 10.0.0.0/8.`);
  return ranges;
}
