import { plain, print, printTable, style } from '@lic/common/src/output/print.ts';
import { momentText } from '@lic/common/src/output/readable.ts';
import { type AdminOptions, admin } from '@lic/common/src/remote/admin.ts';

interface AdministratorFacts {
  readonly name: string;
  readonly role: string;
  readonly until?: string;
  readonly hasEnded?: boolean;
}

/** `lic admin list`. */
export function listAdministrators(options: AdminOptions): Promise<number> {
  return admin({ verb: 'admins' }, options, ({ administrators, signIns }) => {
    printRoles('NAME', administrators);
    printRoles('SIGNED IN', signIns);
  });
}

function printRoles(title: string, rows: unknown): void {
  if (!Array.isArray(rows) || rows.length === 0) return;
  print('');
  printTable(
    [title, 'ROLE', 'UNTIL'],
    (rows as AdministratorFacts[]).map(({ name, role, until, hasEnded }) => {
      const end = until === undefined ? '-' : momentText(until);
      return [plain(name), plain(role), hasEnded === true ? style('yellow', `expired ${end}`) : end];
    }),
  );
}
