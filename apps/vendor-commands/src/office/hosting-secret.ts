import { existsSync } from 'node:fs';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readText } from '@lic/common/src/files/read-file.ts';
import { plain, print } from '@lic/common/src/output/print.ts';
import { asInvoker } from '@lic/common/src/system/as-owner.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { parseHostingSecret } from '@lic/vendor/internal/hosting';
import type { SecretOptions } from './open-office.ts';
import { writeOutput } from './output-file.ts';
import { openStaffApi } from './staff-api.ts';

/** `lic office hosting-secret -o FILE`. */
export async function hostingSecret({ out, ...options }: SecretOptions & { readonly out: string }): Promise<number> {
  await using api = await openStaffApi(options);
  const { secret, generation } = await api.call('hostingSecret', {});
  // The call may have created the office's own secret, so this check comes after it.
  await assertReplaceable(out);
  await writeOutput(out, `${secret}\n`, 'private');
  print(
    plain(`Wrote the hosting secret (generation ${generation}) to ${out}. Pass it to \`lic hosting serve --secret\`.`),
  );
  print("This secret can't sign licenses, but it gives access to all customers' hosted seats, so keep it private.");
  return 0;
}

/** Throws unless the path is free or has a hosting secret, so that no key and no other secret is overwritten. */
async function assertReplaceable(path: string): Promise<void> {
  if (!existsSync(path)) return;
  const text = await asInvoker(() => readText(path, fileKinds.license));
  if (text !== '' && parseHostingSecret(text) === undefined)
    throw usageError(`${path} exists and is not a hosting secret. Choose another path.`);
}
