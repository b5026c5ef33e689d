import { commandBytesMax, LicError } from '@lic/interfaces';

interface Settings {
  readonly url: string;
  readonly snapshotEntries: number;
  readonly inFlightBytesMax: number;
}

/** Checks the settings and fills in defaults. No error quotes a value, because the URL may contain a password. */
export function parseSettings(settings: Readonly<Record<string, unknown>>): Settings {
  const { url, snapshotEntries = 10_000, inFlightBytesMax = 4 * 1024 * 1024, ...others } = settings;
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw invalid(unknown, 'is unknown; expected url, snapshotEntries or inFlightBytesMax');
  if (typeof url !== 'string') throw invalid('url', "must be the database's URL");
  return {
    url,
    snapshotEntries: wholeNumber('snapshotEntries', snapshotEntries, 1),
    inFlightBytesMax: wholeNumber('inFlightBytesMax', inFlightBytesMax, commandBytesMax),
  };
}

function wholeNumber(key: string, value: unknown, min: number): number {
  if (typeof value === 'number' && Number.isSafeInteger(value) && value >= min) return value;
  throw invalid(key, `must be a whole number of at least ${min}`);
}

function invalid(key: string, problem: string): LicError {
  return new LicError('OPTION_INVALID', `The consensus setting "${key}" ${problem}.`);
}
