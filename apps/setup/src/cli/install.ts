import { installLicense } from '@lic/client/node';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readBytes } from '@lic/common/src/files/read-file.ts';
import { plain, print } from '@lic/common/src/output/print.ts';
import { resolveVendorKey } from '@lic/common/src/remote/server-list.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';

/** Options of `lic install`. */
export interface InstallOptions {
  readonly vendorKey?: string;
  readonly user?: boolean;
  readonly machine?: boolean;
  readonly json?: boolean;
}

/** Chooses whose license directory gets a license. Undefined leaves the choice to the client. */
export function scopeOf({ user, machine }: InstallOptions): 'user' | 'machine' | undefined {
  if (user === true) return 'user';
  return machine === true || process.geteuid?.() === 0 ? 'machine' : undefined;
}

/** `lic install FILE`: puts a license where its vendor's products find it. */
export async function install(file: string, options: InstallOptions): Promise<number> {
  const vendorKey = await resolveVendorKey(options);
  if (vendorKey === undefined)
    throw usageError(
      "The license file can't be verified without the vendor's key. Use --vendor-key KEY, or set LIC_VENDOR_KEY.",
    );
  const scope = scopeOf(options);
  const path = await installLicense({ text: await readBytes(file, fileKinds.license), vendorKey, scope });
  print(options.json === true ? JSON.stringify({ file: path }) : `Installed ${plain(path)}`);
  return 0;
}
