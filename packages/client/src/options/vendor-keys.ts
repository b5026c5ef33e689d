import type { VendorKeys } from '@lic/core';
import { readVendorKeys } from '@lic/core/internal';
import { errorMessage } from '@lic/interfaces';
import { ClientError } from '../errors/errors.ts';
import type { TrustOptions } from './options.ts';

/** The vendor's keys. Throws `INVALID_ARGUMENT` for text that is not a key, such as the name of its file. */
export function checkedKeys(vendorKey: VendorKeys): VendorKeys {
  try {
    return readVendorKeys(vendorKey);
  } catch (error) {
    throw invalid(`"vendorKey" must be the text in vendor.pub, or a list of such texts. ${errorMessage(error)}`);
  }
}

/** As {@link checkedKeys}; undefined if any server is accepted. */
export function checkedTrust({ vendorKey, insecure }: TrustOptions): VendorKeys | undefined {
  if (vendorKey !== undefined) return checkedKeys(vendorKey);
  if (insecure === true) return undefined;
  throw invalid("Set vendorKey to the vendor's public key. Admin tools may set insecure: true instead.");
}

function invalid(message: string): ClientError {
  return new ClientError('INVALID_ARGUMENT', message, { argument: 'vendorKey' });
}
