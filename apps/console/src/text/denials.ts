const titles: Readonly<Record<string, string>> = {
  NO_SEATS: 'No free seat',
  RESERVED: 'Reserved for others',
  MAX_REACHED: 'Limit reached',
  EXCLUDED: 'Excluded',
  NOT_INCLUDED: 'Not included',
  NOT_NAMED: 'No named seat',
  CHANGES_USED: 'No reassignments left',
  WAIT_OVER: 'Wait timed out',
  COUNT_TOO_HIGH: 'More than licensed',
  UNKNOWN_FEATURE: 'Not licensed',
  USED_UP: 'Units used up',
  KEY_REQUIRED: 'Personal key required',
  KEY_OTHER_USER: 'User name mismatch',
};

/** A denial code in a few words. Most codes only need their underscores removed. */
export function denialTitle(code: string): string {
  return titles[code] ?? code.charAt(0) + code.slice(1).toLowerCase().replaceAll('_', ' ');
}
