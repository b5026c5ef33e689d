import { plain, print, printError, printTable } from '@lic/common/src/output/print.ts';
import type { Role } from '@lic/vendor/internal';
import type { OfficeOptions } from './open-office.ts';
import { openStaffApi } from './staff-api.ts';

type Options = OfficeOptions & { readonly json?: boolean };

/** `lic office staff add NAME`. Standard output has only the token. */
export async function add(
  name: string,
  { office, json, role, expires }: Options & { readonly role: Role; readonly expires?: number | string },
): Promise<number> {
  await using api = await openStaffApi({ office });
  const member = await api.call('addStaff', { name, role, expires });
  print(json === true ? JSON.stringify({ ok: true, ...member }) : member.token);
  printError(
    `Give this token to ${name}, to use as LIC_OFFICE_TOKEN. It is valid until ${member.expires} and can't be shown again. Any earlier token for ${name} no longer works.`,
  );
  return 0;
}

/** `lic office staff list`. */
export async function list({ office, json }: Options): Promise<number> {
  await using api = await openStaffApi({ office });
  const { staff } = await api.call('staff', {});
  const states = { active: 'active', expired: 'expired', restored: 'invalidated by a restore' };
  if (json === true) print(JSON.stringify({ ok: true, staff }));
  else if (staff.length === 0) print('No staff yet. Add a member with: lic office staff add NAME --role ROLE');
  else
    printTable(
      ['NAME', 'ROLE', 'UNTIL', 'TOKEN'],
      staff.map(({ name, role, expires, state }) => [plain(name), role, expires, states[state]]),
    );
  return 0;
}

/** `lic office staff remove NAME`. */
export async function remove(name: string, { office }: OfficeOptions): Promise<number> {
  await using api = await openStaffApi({ office });
  await api.call('removeStaff', { name });
  print(`Removed ${name} and revoked their token.`);
  return 0;
}

/** `lic office changes`. */
export async function changes({ office, json, last }: Options & { readonly last?: number }): Promise<number> {
  await using api = await openStaffApi({ office });
  const { changes: all } = await api.call('changes', { last });
  if (json === true) print(JSON.stringify({ ok: true, changes: all }));
  else if (all.length === 0) print('No changes yet.');
  else
    printTable(
      ['TIME', 'BY', 'WHAT'],
      all.map(({ at, by, text }) => [at, plain(by), plain(text)]),
    );
  return 0;
}
