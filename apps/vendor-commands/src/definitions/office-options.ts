import { InvalidArgumentError, Option } from '@commander-js/extra-typings';
import { date, optionSet } from '@lic/common/src/command-line/options.ts';

/** A number of days, such as `60d`. */
export function days(text: string): number {
  if (!/^\d{1,5}d$/.test(text)) throw new InvalidArgumentError('expected a number of days, such as 60d');
  return Number.parseInt(text, 10);
}

/** A date has several numbers, and a length of time has one. */
const isLikeDate = (text: string): boolean => /\d{4}/.test(text) && /\d\D+\d/.test(text);

/** A length of time, which the office checks, or a last day. */
export const term = (text: string): string => (isLikeDate(text) ? date(text) : text);

/** Days from today, or a date. */
export function daysOrDate(text: string): number | string {
  if (isLikeDate(text)) return date(text);
  if (!/^\d{1,5}d$/.test(text))
    throw new InvalidArgumentError('expected a number of days or a date, such as 60d or 2027-12-31');
  return days(text);
}

/** Commander passes on an empty variable, which counts as unset. */
const officePlace = (text: string): string => (text.trim() === '' ? '.' : text);

/** Adds the option that names a vendor's office. */
export const withOfficeOption = optionSet((command) =>
  command.addOption(
    new Option(
      '--office <dir>',
      "the office's directory or URL (LIC_OFFICE); a URL is reached through the proxy in LIC_PROXY or HTTPS_PROXY, if set",
    )
      .env('LIC_OFFICE')
      .argParser(officePlace)
      .default('.', 'this directory'),
  ),
);

/** The option that names the file with the office secret. */
export const secretOption = () =>
  new Option(
    '--secret <file>',
    'the path of the office secret file (LIC_OFFICE_SECRET; default: office.secret in the office directory)',
  ).env('LIC_OFFICE_SECRET');
