import { plain } from '@lic/runtime/internal/text';
import { type Quantities, quantitiesText, type Reader, untilText, type Wordings } from './words.ts';

type Named = {
  customer: string;
};

/** A number that falls on some days. `until` is absent if it falls permanently. */
type Fall = {
  before: number;
  after: number;
  from: string;
  until?: string | undefined;
};

function fallText({ before, after, from, until }: Fall): string {
  return `${after === 0 ? 'none' : after} instead of ${before}, from ${from} ${untilText(until)}`;
}

const sentFiles = 'License files that were already sent remain valid until they expire.';

/** Why a shop's order waits, and what accepting it would take away. */
export const waitingOrderWordings = {
  saleIsMissing: 'The shop has not yet sent the original sale that this order refers to.',
  keyOfClerksCustomer: ({ customer }: Named) =>
    `The customer ${customer} was created by a clerk. If you accept this order, the shop will receive that customer's license key.`,
  orderAfterRefund: 'The sale was cancelled or refunded, and this order may have been placed before that happened.',
  /** `quantities` has the differences, which are negative where the renewal has less. */
  lateRenewalDiffers: (facts: Named & { quantities: Quantities; machines?: number | undefined }) => {
    const { customer, quantities, machines } = facts;
    const options = quantities.map(([name, more]) => `--${more > 0 ? 'add' : 'reduce'} ${name}=${Math.abs(more)}`);
    const changes = quantities.map(([name, more]) => `${Math.abs(more)} ${more > 0 ? 'more' : 'fewer'} of ${name}`);
    if (machines !== undefined) {
      options.push(`--machines ${machines}`);
      changes.push(`${machines} desktops in all`);
    }
    return {
      text: "This renewal does not extend the license, but the quantities in the renewal differ from the customer's current quantities.",
      command: `To change the quantities as of today, run \`lic issue ${customer} ${options.join(' ')}\`. Then dismiss this order.`,
      page: `Compared with the current license, the renewal has ${changes.join(', and ')}. To change the quantities as of today, use “Add” or “Reduce”. Then dismiss this order.`,
    };
  },
  lowersDesktops: ({ before, after }: { before: number; after: number }) =>
    `This order would reduce the number of desktops from ${before} to ${after} as soon as you accept it. Accept it on the day when the reduction should take effect.`,
  /** `names` are the products that the renewal omits, and `quantities` would end them. */
  renewsOmitted: (
    facts: Named & { until: string; names: readonly string[]; added: readonly string[]; quantities: Quantities },
  ) => ({
    text: `This order adds ${facts.added.join(', ')} and also renews ${facts.names.join(', ')}. Accept the order if the customer has paid for all of these products.`,
    command: `Otherwise run \`lic issue ${facts.customer} --renew ${facts.until} --product ${quantitiesText(facts.quantities, 'command')}\`, and dismiss this order.`,
    page: `Otherwise use “Renew” with the end date ${facts.until} and ${quantitiesText(facts.quantities, 'page')}. Then dismiss this order.`,
  }),

  periodOfClerksCustomer: ({ customer }: Named) =>
    `The customer ${customer} was created by a clerk. Accepting this order lets the shop control that customer's license.`,
  periodAfterCancellation: 'The sale was cancelled, and this order may have been placed before the cancellation.',
  periodOverlapsSale: ({ quantities }: { quantities: Quantities }, reader: Reader) =>
    `The customer already has ${quantitiesText(quantities, reader)} from other orders. The seats for this period would be added to the existing seats.`,
  periodReduces:
    'This period was recorded, but it has lower quantities than another period that covers the same days. The customer keeps the higher quantities unless you accept this reduction.',
  periodLeavesLess: "Adding this period to the other paid periods would reduce the customer's licensed quantities.",
  /** `quantities` has the number of desktops for each product. */
  desktopsDiffer: ({ quantities }: { quantities: Quantities }) =>
    `The subscription would have ${quantities.map(([name, count]) => `${name} on ${count}`).join(' and ')} desktops, but all desktops that share a license key must have the same products. In the shop, move the item to a separate subscription, and dismiss this order.`,
  takesPeriodBack: ({ from, until }: { from: string; until: string }) =>
    `This order cancels the paid period from ${from} until ${until}. ${sentFiles}`,
  endsPeriods: ({ until }: { until: string }) => `This order cancels the paid days after ${until}. ${sentFiles}`,
  endWithoutPeriods: ({ customer }: Named) => `${customer} has no paid period that this order could end.`,
  /** An obstacle whose error has no cause, because its message suits every reader. */
  orderRefused: ({ message }: { message: string }) => message,

  takesSeats: (facts: Fall & { product: string }) => `${facts.product}: ${fallText(facts)}`,
  takesDesktops: (fall: Fall) => `desktops: ${fallText(fall)}`,
  takesMaintenance: ({ feature, before, after }: { feature: string; before: string; after: string }) =>
    `maintenance of "${feature}": until ${after} instead of ${before}`,

  noSuchWaitingOrder: ({ customer, reference }: Named & { reference: string }) => ({
    text: plain(`${customer} has no waiting order with the reference "${reference}".`),
    command: 'Run `lic office orders` to list the waiting orders.',
    page: 'Someone else may have handled it already.',
  }),
  /** `sentences` are the order's new reasons in the command's words. */
  orderStillWaits: ({ isChanged, sentences }: { isChanged: boolean; sentences: readonly string[] }) => {
    const text = `The order is still waiting because ${isChanged ? 'its reasons have changed' : "it can't be recorded"}`;
    return {
      command: `${text}:${sentences.map((one) => `\n  ${one}`).join('')}`,
      page: `${text}. Review it again under “Waiting”.`,
    };
  },
} satisfies Wordings;
