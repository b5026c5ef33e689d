import { keyIdOf, type LicenseSigner } from '@lic/core';
import { LicError } from '@lic/interfaces';
import { hostedIdentityOf } from '../hosting-protocol/hosting-secret.ts';
import type { Order } from '../input/order.ts';
import type { LicenseRequest } from '../input/request.ts';
import { assertRunning, saleIn } from '../issuing/places/sale.ts';
import { planIssue } from '../issuing/plan-issue.ts';
import { changeFor, readCustomerState } from '../office/order-change.ts';
import { addressFor, type HostedSale } from '../sales/hosted-sale.ts';
import type { ServiceContext } from '../sales/service-context.ts';
import { activeHosting } from './generations.ts';

/**
 * Issues a file that names a customer's hosted server with its present identity key, unless the last file does. That is
 * the first file, or the first after the hosting secret was replaced.
 *
 * @throws `SALE_ENDED`, `NEEDS_CLERK`, `CATALOG_INVALID` if the generation was lowered, or an error of the signer.
 */
export async function issueHostedFile(
  context: ServiceContext,
  { customer, label }: HostedSale,
  signer: LicenseSigner,
): Promise<void> {
  const { office, startup, logger } = context;
  const { store } = office;
  await startup.complete();
  await store.change(
    async (journal) => {
      const state = await readCustomerState(office, journal, customer);
      const { addresses, generation } = await activeHosting(store, state.catalog);
      const { publicKey } = await hostedIdentityOf((await startup.secret()).hostingSecret(generation), label);
      const sale = saleIn(journal, customer);
      const [named] = sale.head.servers;
      if (sale.kind !== 'hosted' || named?.key === publicKey) return { entries: [], result: undefined };
      assertRunning(sale, state.at);
      // An older catalog in a clone, which knows no later generation, must not license a leaked key again.
      if (sale.history.licenses.some(({ replaced }) => replaced?.some(({ key }) => key === publicKey)))
        throw new LicError(
          'CATALOG_INVALID',
          `Generation ${generation} of the hosting secret was replaced and can't be reused. Increase hosting.generation in the catalog again.`,
        );
      await context.assertApproved(sale);

      const server = { name: 'hosted', address: addressFor(addresses[0], label), key: publicKey };
      const request: LicenseRequest = { licRequest: 1, servers: [server] };
      const order: Order = named === undefined ? { customer, requests: [request] } : { customer, rehost: request };
      const planned = planIssue(order, { ...state, placesHostedServer: true });
      // The order changes no seat, and the warnings about servers concern those of a customer's own.
      const change = await changeFor({ ...planned, order }, state, { store, signer, confirmed: true });
      const afterwards = async (): Promise<void> => {
        await context.restores.outdateBackups();
        logger.info('a hosted server received its license', { customer, label, file: planned.entry.file });
      };
      return { ...change, result: undefined, afterwards };
    },
    { customers: [customer] },
  );
}

/** As {@link issueHostedFile}, with the vendor key of the sale's last file, which the customer's products know. */
export async function issueForPresentKey(
  context: ServiceContext,
  sale: HostedSale,
  keyId = sale.head.keyId,
): Promise<void> {
  const lastSigner = context.signers.find(({ publicKey }) => keyIdOf(publicKey) === keyId);
  await issueHostedFile(context, sale, lastSigner ?? context.signerFor()).catch((error: unknown) =>
    context.problems.rethrow(sale.customer, error),
  );
}
