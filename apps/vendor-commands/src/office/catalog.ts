import { readText } from '@lic/common/src/files/read-file.ts';
import { plain, print, writeOut } from '@lic/common/src/output/print.ts';
import { asInvoker } from '@lic/common/src/system/as-owner.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { catalogBytesMax } from '@lic/vendor/internal';
import type { OfficeOptions } from './open-office.ts';
import { openStaffApi } from './staff-api.ts';

const kind = { name: 'catalog', bytesMax: catalogBytesMax, missing: 'USAGE' };

/** Options of `lic office catalog`. */
export interface CatalogOptions extends OfficeOptions {
  readonly replace?: string;
  readonly base?: string;
  readonly json?: boolean;
}

/** `lic office catalog`: prints the catalog, or replaces it. */
export async function catalog({ office, replace, base, json }: CatalogOptions): Promise<number> {
  if (replace === undefined && base !== undefined) throw usageError('--base requires --replace.');
  if (replace === undefined && json === true) throw usageError('--json requires --replace.');
  await using api = await openStaffApi({ office });
  if (replace === undefined) {
    writeOut((await api.call('catalog', {})).text);
    return 0;
  }
  const texts = await asInvoker(async () => ({
    text: await readText(replace, kind),
    base: base && (await readText(base, kind)),
  }));
  // A catalog that is invalid or unreadable has no products. It is sent, so that it is refused or replaced.
  const present = await api.call('catalog', {}).catch(() => undefined);
  const changed = present?.text !== texts.text || present.products.length === 0;
  if (changed) await api.call('replaceCatalog', { ...texts, source: replace });
  if (json === true) print(JSON.stringify({ ok: true, changed }));
  else if (changed) print(plain(`Replaced the catalog with ${replace}. Existing sales are not affected.`));
  else print(plain(`The catalog already equals ${replace}. Nothing has changed.`));
  return 0;
}
