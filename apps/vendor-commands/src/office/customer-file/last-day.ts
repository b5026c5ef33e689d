import { readDate } from '@lic/runtime/internal/input';

/** Whether the day or the month comes first in a date such as `02/01/2027`. */
export type DateOrder = 'dmy' | 'mdy';

/** A day in ISO 8601, which is `null` for a permanent license, or the reason why a cell has none. */
type LastDay = { readonly day: string | null } | { readonly problem: string };

const permanent = /^(?:permanent|perpetual|lifetime|never|unlimited)$/i;
const yearLast = /^(\d\d?)[./ -]+(\d\d?)[./ -]+(\d{4})(?!\d)/;
const shortYear = /^\d\d?[./ -]+(?:\d\d?|\p{L}+)[./ -]+\d\d(?!\d)/u;
/** Seconds or milliseconds from 2001 on, or the seconds of the last days of the year 9999. */
const unixTime = /^([1-9]\d{9}|253402\d{6})(?:\d{3}|[.,]\d+)?$/;
const zeroDate = /^(?:0|-1|0000-00-00.*|0001-01-01.*)$/;
/** Unix time 0, which is a day earlier west of Greenwich. The zeros of spreadsheets and databases are earlier still. */
const lastZeroDay = '1970-01-01';
const mayMeanNever = {
  problem:
    'the value is a zero date such as 1970-01-01, which often means "never". If so, add --map "until:VALUE=permanent" with the text of the cell as VALUE',
};
const expected = 'expected a date such as 2027-12-31, or permanent';

/** Reads a license's last day. A time and its zone are dropped, so the day is the one that the cell shows. */
export function readLastDay(cell: string, order: DateOrder | undefined): LastDay {
  if (permanent.test(cell)) return { day: null };
  if (cell === '') return { problem: 'the cell is empty. If that means permanent, add --default until=permanent' };
  if (zeroDate.test(cell)) return mayMeanNever;
  const [, seconds] = unixTime.exec(cell) ?? [];
  if (seconds !== undefined) return readDay(new Date(Number(seconds) * 1000).toISOString());
  if (shortYear.test(cell)) return { problem: 'the year has only two digits. Save the dates with four-digit years' };
  const text = cell.replace(/^(2\d{3})(\d\d)(\d\d)$/, '$1-$2-$3').replaceAll(/[年月日]/g, ' ');
  if (/^\d+(?:[.,]\d+)?$/.test(text)) return { problem: `it is a number: ${expected}` };
  return yearLast.test(text) ? readInOrder(text, order) : readDay(text);
}

function readInOrder(text: string, order: DateOrder | undefined): LastDay {
  const dmy = readDay(text.replace(yearLast, '$3-$2-$1'));
  const mdy = readDay(text.replace(yearLast, '$3-$1-$2'));
  if ('problem' in dmy && 'problem' in mdy) return mdy === mayMeanNever ? mdy : dmy;
  if (order !== undefined) {
    const reading = order === 'dmy' ? dmy : mdy;
    return 'day' in reading ? reading : { problem: `the day and month contradict --date-order ${order}` };
  }
  if ('problem' in dmy) return mdy;
  if ('problem' in mdy || dmy.day === mdy.day) return dmy;
  return { problem: 'the day and month could be in either order. Add --date-order dmy or --date-order mdy' };
}

function readDay(text: string): LastDay {
  const iso = readDate(text).iso ?? readDate(withEnglishMonth(text)).iso;
  if (iso === undefined) return { problem: `the value is not a valid date: ${expected}` };
  if (iso.slice(0, 10) <= lastZeroDay) return mayMeanNever;
  // Databases write the year 9999 for "never".
  return { day: iso.startsWith('9999') ? null : iso.slice(0, 10) };
}

/** How the months begin in German, French, Spanish, Italian, Portuguese and Dutch, where English differs. */
const localMonths = {
  jan: /^(?:jän|ene|gen)/i,
  feb: /^f[eé]v/i,
  mar: /^(?:mär|mrz|mrt|maa|mar)/i,
  apr: /^a[bv]r/i,
  may: /^(?:mai|mag|mei)/i,
  jun: /^(?:juin|giu)/i,
  jul: /^(?:juil|lug)/i,
  aug: /^(?:aoû|ago)/i,
  sep: /^set/i,
  oct: /^o[ktu]t/i,
  dec: /^(?:dez|déc|dic)/i,
};

function withEnglishMonth(text: string): string {
  const inEnglish = (word: string) => Object.entries(localMonths).find(([, start]) => start.test(word))?.[0] ?? word;
  return text.replaceAll(' de ', ' ').replaceAll(/\p{L}+/gu, inEnglish);
}
