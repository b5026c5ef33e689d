import { activateLicense } from '@lic/client/node';
import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { resolveProxy, resolveVendorKey } from '@lic/common/src/remote/server-list.ts';
import { vendorAt } from '@lic/common/src/remote/vendor-at.ts';
import { endText, parsePersonalKey } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { type InstallOptions, scopeOf } from './install.ts';

/** `lic activate URL KEY`: activates this machine for all products of the service's vendor. */
export async function activate(
  url: string,
  key: string,
  options: InstallOptions & { readonly proxy?: string },
): Promise<number> {
  const scope = scopeFor(key, options);
  const proxy = resolveProxy(options);
  // LIC_VENDOR_KEY is not read, since it may be that of another vendor's servers.
  const named = options.vendorKey === undefined ? undefined : await resolveVendorKey(options);
  const { vendor, vendorKeys } = await vendorAt(url, proxy);
  const trust = { vendor, vendorKey: named ?? vendorKeys };
  const activation = await activateLicense({ activation: url, key, ...trust, proxy, scope });
  const { licenseId, licensee, paidUntilMs = Infinity, fileEndsAtMs = Infinity } = activation;
  const paid = paidUntilMs === Infinity ? 'permanent' : `paid until ${endText(paidUntilMs)}`;
  const file =
    fileEndsAtMs < paidUntilMs
      ? ` The license file is valid until ${endText(fileEndsAtMs)}, unless a product refreshes it.`
      : '';
  const what = activation.isHosted ? `hosted seats (activation ${licenseId})` : `license ${licenseId}`;
  print(
    options.json === true ? JSON.stringify(activation) : `Activated ${what} for ${plain(licensee)}, ${paid}.${file}`,
  );
  if (proxy !== undefined && !process.env['https_proxy'] && !process.env['HTTPS_PROXY'])
    printError(
      'Note: Products read HTTPS_PROXY, not --proxy or LIC_PROXY. Set HTTPS_PROXY so that products can refresh the license.',
    );
  return 0;
}

/** Without a scope, the client would use the machine's directory if the user's can't be written. */
function scopeFor(key: string, options: InstallOptions): ReturnType<typeof scopeOf> {
  const scope = scopeOf(options);
  // A key of another system may begin as a personal key does, and the service refuses one that is only cut off.
  if (parsePersonalKey(key) === undefined) return scope;
  if (scope !== 'machine') return 'user';
  throw new LicError(
    'LICENSE_KEY_WRONG_KIND',
    "This is a personal key. It can't be activated for the whole machine, because all users would then check out seats as the key's owner. Run `lic activate` with --user from the account that runs the product.",
  );
}
