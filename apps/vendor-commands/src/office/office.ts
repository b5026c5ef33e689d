import { join } from 'node:path';
import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { typedCommand } from '@lic/common/src/system/own-command.ts';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import { errorMessage, isLicError } from '@lic/interfaces';
import { addSchemaTo } from '@lic/setup/src/schemas/schema-files.ts';
import { Office, OfficeDirectory } from '@lic/vendor';
import { type OfficeOptions, openOffice, openStore } from './open-office.ts';
import { assertNotService, openStaffApi } from './staff-api.ts';

/** `lic office init --vendor NAME`. */
export async function init(
  options: OfficeOptions & { readonly vendor: string; readonly json?: boolean },
): Promise<number> {
  const { office, vendor, json } = options;
  assertNotService(office, 'init');
  await using store = await openStore(office);
  const isDirectory = store instanceof OfficeDirectory;
  // Without a usable catalog, the creation either succeeds or says what is in its way.
  const present = await new Office(store).catalog().catch(() => undefined);
  const changed = present?.vendor !== vendor;
  if (changed) await Office.create(isDirectory ? office : store, { vendor });
  if (changed && isDirectory) await addSchemaTo('catalog', join(office, 'catalog.yaml'));
  if (json === true) print(JSON.stringify({ ok: true, vendor, changed }));
  else if (!changed) print(plain(`${store.name} already is the office of ${vendor}. Nothing has changed.`));
  else if (isDirectory) printFirstSteps(office);
  else {
    print(`Created an office in ${store.name}. To describe your products, edit the output of lic office catalog,`);
    print(
      'and pass it to lic office catalog --replace FILE. The first sale requires --secret FILE and creates that file.',
    );
  }
  return 0;
}

function printFirstSteps(office: string): void {
  print(`Created ${join(office, 'catalog.yaml')}. Describe your products there, and then issue a trial or sell a key:`);
  const where = office === (process.env['LIC_OFFICE']?.trim() || '.') ? '' : ` --office ${quoted(office)}`;
  print(`\n  ${typedCommand()} issue trial --product studio=1 --trial 30d -k KEY_FILE -o trial.lic${where}`);
  print(`  ${typedCommand()} sell CUSTOMER --product studio=25 --for 1y${where}`);
}

/** `lic office migrate`. */
export async function migrate({ office }: OfficeOptions): Promise<number> {
  assertNotService(office, 'migrate');
  const opened = await openOffice({ office });
  await using _ = opened.store;
  if (await opened.migrate()) {
    print(`Each customer now has a journal in ${join(office, 'journals')}.`);
    print('Commit the changes, including the new files: git add --all && git commit');
  } else print('The office already uses one journal per customer. Nothing was changed.');
  return 0;
}

/** Options of `lic office revoke`. */
export interface RevokeOptions extends OfficeOptions {
  readonly license?: string[];
  readonly serverKey?: string[];
  readonly reason?: string;
  readonly yes?: boolean;
}

/** `lic office revoke CUSTOMER`. Exits with 2 if the customer could be locked out and `--yes` is missing. */
export async function revoke(customer: string, options: RevokeOptions): Promise<number> {
  const revocation = { customer, licenses: options.license, serverKeys: options.serverKey, reason: options.reason };
  await using api = await openStaffApi(options);
  try {
    const { licenses, keys } = await api.call('revoke', { ...revocation, confirmed: options.yes });
    print(plain(`Revoked ${[...licenses, ...keys].join(', ')}.`));
    print('Include the output of `lic customers --revoked` in the next release of your products.');
    return 0;
  } catch (error) {
    if (!isLicError(error, 'NOT_CONFIRMED')) throw error;
    printError(
      `${errorMessage(error)}\nA revocation can't be undone. To record it anyway, rerun the command with --yes.`,
    );
    return 2;
  }
}
