import { plain, print, printTable, style } from '@lic/common/src/output/print.ts';
import { momentText } from '@lic/common/src/output/readable.ts';
import { type AdminOptions, admin, administering, printAnswer } from '@lic/common/src/remote/admin.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import type { VerbResult } from '@lic/protocol/internal/api';
import { allSeats } from './all-seats.ts';

/** Options of `lic name`. */
export type NameOptions = AdminOptions & { readonly free?: string; readonly version?: string };

type Seats = VerbResult<'names'>;

/** `lic name [FEATURE [USER]]`: lists the owners of named seats. With a user or `--free`, it changes an owner. */
export function name(feature: string | undefined, user: string | undefined, options: NameOptions): Promise<number> {
  const { free, version, ...rest } = options;
  if (user === undefined && free === undefined) {
    if (version !== undefined) throw usageError('--version requires a user. Use lic name FEATURE USER --version V.');
    return administering(rest, async (ask) => {
      const answer = await allSeats(ask, feature);
      printAnswer(answer, rest, () => showSeats(answer.result));
      return 0;
    });
  }
  if (feature === undefined) throw usageError('--free requires a feature. Use lic name FEATURE --free USER.');
  const asked = { ...(user && { user }), ...(free && { free }), ...(version && { version }) };
  return admin({ verb: 'name', feature, ...asked }, rest);
}

function showSeats({ seats, cut }: Seats): void {
  if (seats.length === 0) return;
  print('');
  printTable(
    ['FEATURE', 'VERSION', 'USER', 'SINCE', ''],
    seats.map(({ feature, version, user, since, isFree }) => [
      feature,
      version,
      plain(user),
      momentText(since),
      isFree === true ? style('yellow', 'free') : '',
    ]),
  );
  if (cut) print(style('dim', `… only the first ${seats.length} are shown`));
}
