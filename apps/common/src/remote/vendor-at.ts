import { postToVendor } from '@lic/client/internal';
import type { VendorProxy } from '@lic/client/node';
import { LicError } from '@lic/interfaces';
import * as z from 'zod';

const vendorSchema = z.object({ vendor: z.string(), vendorKeys: z.array(z.string()).min(1) });

/**
 * Asks a service for its vendor's name and public keys. The command may believe it, because each product verifies
 * licenses with its own keys.
 */
export async function vendorAt(
  url: string,
  proxy: VendorProxy | undefined,
  repeats: { readonly afterRefusedConnection?: boolean } = {},
): Promise<z.infer<typeof vendorSchema>> {
  const answer = await postToVendor({ url, path: '/v1/vendor', body: {}, proxy, repeats });
  try {
    return vendorSchema.parse(JSON.parse(answer));
  } catch {
    const message = `${url} does not appear to be a vendor's service. Check the URL, and whether this network requires you to sign in.`;
    throw new LicError('ACTIVATION_UNAVAILABLE', message, { retryable: true });
  }
}
