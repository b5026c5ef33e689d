import { plain, print, printTable, style } from '../../output/print.ts';
import { momentText } from '../../output/readable.ts';
import { usageError } from '../../system/usage-error.ts';
import { type AdminOptions, admin } from './admin.ts';

/** Options of `lic name`. */
export type NameOptions = AdminOptions & { readonly free?: string; readonly version?: string };

interface SeatFacts {
  readonly feature: string;
  readonly version: string;
  readonly user: string;
  readonly since: string;
  readonly isFree?: boolean;
}

/** `lic name [FEATURE [USER]]`: lists the owners of named seats. With a user or `--free`, it changes an owner. */
export function name(feature: string | undefined, user: string | undefined, options: NameOptions): Promise<number> {
  const { free, version, ...rest } = options;
  if (user === undefined && free === undefined) {
    if (version !== undefined) throw usageError('--version requires a user. Use lic name FEATURE USER --version V.');
    return admin({ verb: 'names', ...(feature === undefined ? {} : { feature }) }, rest, showSeats);
  }
  if (feature === undefined) throw usageError('--free requires a feature. Use lic name FEATURE --free USER.');
  const asked = { ...(user && { user }), ...(free && { free }), ...(version && { version }) };
  return admin({ verb: 'name', feature, ...asked }, rest);
}

function showSeats({ seats, cut }: Readonly<Record<string, unknown>>): void {
  if (!Array.isArray(seats) || seats.length === 0) return;
  print('');
  printTable(
    ['FEATURE', 'VERSION', 'USER', 'SINCE', ''],
    (seats as SeatFacts[]).map(({ feature, version, user, since, isFree }) => [
      feature,
      version,
      plain(user),
      momentText(since),
      isFree === true ? style('yellow', 'free') : '',
    ]),
  );
  if (cut === true) print(style('dim', `… only the first ${seats.length} are shown`));
}
