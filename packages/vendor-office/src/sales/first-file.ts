import { isLicError, LicError } from '@lic/interfaces';
import type { LicenseRequest } from '../input/request.ts';
import type { IssuedFile } from '../office/office.ts';
import { reachedNow } from '../store/clocks.ts';
import { assertRunning } from './sale.ts';
import { type ServiceContext, saleOfKey } from './service-context.ts';

/** The servers that ask for a sale's first file, and the ids of the vendor keys that they trust. */
export interface FirstServers {
  readonly requests: readonly LicenseRequest[];
  readonly vendorKeys?: readonly string[] | undefined;
}

export type FirstFile = IssuedFile & { readonly vendorKey: string; readonly isFirstEver: boolean };

/** Implements `Activations.issueToServers`. */
export async function issueFirstFile(
  context: ServiceContext,
  key: string,
  { requests, vendorKeys }: FirstServers,
): Promise<FirstFile> {
  const customer = await context.customerOf(key, 'servers');
  const signer = context.signerFor(vendorKeys);
  return context.office.store.exclusively(async (journal) => {
    const sale = saleOfKey(journal, key, 'servers');
    const { licenses } = sale.history;
    if (licenses.some(({ servers }) => servers.length > 0))
      throw new LicError('NO_PLACES', 'The license key has its servers already. Ask the vendor to replace one.');
    assertRunning(sale, await reachedNow(context.office.store));
    await context.assertApproved(sale);
    const isFirstEver = (await context.restores.isComplete(sale)) && licenses.every((one) => one.adopted === undefined);
    const issued = await context.office
      .issue({ customer, requests: [...requests] }, { signer })
      .catch((cause: unknown) => {
        if (!isLicError(cause, 'NOT_CONFIRMED')) throw cause;
        // The warnings may name other customers.
        const message =
          'The vendor has to confirm these servers, for example because one is in another license. Send the vendor the files of lic request.';
        throw new LicError('NEEDS_CLERK', message, { cause });
      });
    await context.remember(customer);
    context.logger.info('a key has got its servers', { customer, file: issued.entry.file });
    return { ...issued, vendorKey: signer.publicKey, isFirstEver };
  }, customer);
}
