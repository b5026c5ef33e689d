import { plain, print, printTable, style } from '@lic/common/src/output/print.ts';
import { momentText } from '@lic/common/src/output/readable.ts';
import { type AdminOptions, type Ask, administering, printAnswer } from '@lic/common/src/remote/admin.ts';
import { allUserKeys } from '@lic/http-api/internal/users';
import { type VerbResult, verbResults } from '@lic/protocol/internal/api';
import { askingUsers, warnOfLicenseKey } from './user-requests.ts';

type User = VerbResult<'userKeys'>['users'][number];

/** `lic user list`. */
export function listUsers(options: AdminOptions): Promise<number> {
  return administering(options, async (ask) => {
    let message = '';
    // The message of the last page counts all keys.
    const askAndNote: Ask = async (request) => {
      const answer = await ask(request);
      message = answer.message;
      return answer;
    };
    const result = verbResults.userKeys.parse(await allUserKeys(askingUsers(askAndNote)));
    printAnswer({ message, result }, options, () => printUsers(result.users));
    warnOfLicenseKey(result);
    return 0;
  });
}

function printUsers(users: readonly User[]): void {
  if (users.length === 0) return;
  print('');
  printTable(
    ['NAME', 'KIND', 'EXPIRES', 'SEATS'],
    users.map((user) => [plain(user.name), kindOf(user), expiryText(user), String(user.seats)]),
  );
}

function kindOf({ isJob, isService }: User): string {
  if (isService === true) return 'service';
  return isJob ? 'job' : 'person';
}

function expiryText({ until, hasExpired }: User): string {
  if (until === undefined) return 'never';
  return hasExpired ? style('yellow', `expired ${momentText(until)}`) : momentText(until);
}
