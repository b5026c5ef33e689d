import { postToVendor } from '@lic/client/internal';
import { activateLicense, type VendorProxy } from '@lic/client/node';
import { endText } from '@lic/core';
import { LicError } from '@lic/interfaces';
import * as z from 'zod';
import { plain, print, printError } from '../../output/print.ts';
import { resolveProxy, resolveVendorKey } from '../../remote/server-list.ts';
import { type InstallOptions, scopeOf } from './install.ts';

const vendorSchema = z.object({ vendor: z.string(), vendorKeys: z.array(z.string()).min(1) });

/** `lic activate URL KEY`: activates this machine for all products of the service's vendor. */
export async function activate(
  url: string,
  key: string,
  options: InstallOptions & { readonly proxy?: string },
): Promise<number> {
  const proxy = resolveProxy(options);
  // LIC_VENDOR_KEY is not read, since it may be that of another vendor's servers.
  const named = options.vendorKey === undefined ? undefined : await resolveVendorKey(options);
  const { vendor, vendorKeys } = await vendorAt(url, proxy);
  const trust = { vendor, vendorKey: named ?? vendorKeys };
  const activation = await activateLicense({ activation: url, key, ...trust, proxy, scope: scopeOf(options) });
  const { licenseId, licensee, paidUntilMs = Infinity, fileEndsAtMs = Infinity } = activation;
  const paid = paidUntilMs === Infinity ? 'permanent' : `paid until ${endText(paidUntilMs)}`;
  const file =
    fileEndsAtMs < paidUntilMs ? ` Its file lasts until ${endText(fileEndsAtMs)}, unless a product refreshes it.` : '';
  print(
    options.json === true
      ? JSON.stringify(activation)
      : `Activated license ${licenseId} for ${plain(licensee)}, ${paid}.${file}`,
  );
  if (proxy !== undefined && !process.env['https_proxy'] && !process.env['HTTPS_PROXY'])
    printError(
      'Note: Products read HTTPS_PROXY, not --proxy or LIC_PROXY. Set it, so that they can refresh the license.',
    );
  return 0;
}

/** The command may believe the service, because each product verifies the license with its own keys. */
async function vendorAt(url: string, proxy: VendorProxy | undefined): Promise<z.infer<typeof vendorSchema>> {
  const answer = await postToVendor({ url, path: '/v1/vendor', body: {}, proxy });
  try {
    return vendorSchema.parse(JSON.parse(answer));
  } catch {
    const message = `${url} does not answer like a vendor's service. Check the URL, and whether this network needs a sign-in.`;
    throw new LicError('ACTIVATION_UNAVAILABLE', message, { retryable: true });
  }
}
