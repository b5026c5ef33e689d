import { readDate as readAnyDate } from '@lic/runtime/internal/input';

const cache = new Map<string, string | undefined>();
const cacheSizeMax = 1000;

/**
 * Parses `31-dec-2027`.
 *
 * @returns `2027-12-31`; `permanent` for that word and for the year 0 with any number of zeros; undefined if it is not
 * a date. As in FlexNet, a year of two digits is in the last century.
 */
export function readDate(text: string): string | undefined {
  // A file has many lines but few distinct dates.
  if (!cache.has(text)) {
    if (cache.size >= cacheSizeMax) cache.clear();
    cache.set(text, parseDate(text));
  }
  return cache.get(text);
}

function parseDate(text: string): string | undefined {
  if (text.toLowerCase() === 'permanent') return 'permanent';
  const [, day = '', name = '', year = ''] = /^(\d{1,2})-([a-z]{3})[a-z]*-(\d{1,4})$/i.exec(text) ?? [];
  if (/^0+$/.test(year)) return readAnyDate(`1-${name}-2000`).iso && 'permanent';
  return readAnyDate(`${day}-${name}-${year.length === 2 ? `19${year}` : year}`).iso;
}
