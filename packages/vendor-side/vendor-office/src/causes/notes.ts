import { orderText, type RecordedOrder } from './recorded-order.ts';
import { type Difference, differenceText } from './seat-refusals.ts';
import { quantitiesText, quoted, type Reader, type Wordings } from './words.ts';

/** The notes and cautions of a plan, which need no confirmation. */
export const noteWordings = {
  takesBack: ({ order }: { order: RecordedOrder }, reader: Reader) => `This takes back ${orderText(order, reader)}.`,
  mergedOnce: ({ order }: { order: RecordedOrder }, reader: Reader) =>
    `${orderText(order, reader)} was issued in both copies, and counts once.`,
  notRenewedInCopy: (
    { product, quantity, until }: { product: string; quantity: number; until: string | undefined },
    reader: Reader,
  ) =>
    `${quantitiesText([[product, quantity]], reader)} ends on ${until}, because the other copy's renewal did not have it.`,
  orderInClone: ({ customer }: { customer: string }) => ({
    text: `${customer} has a license key, and no service runs on this copy of the office. If one runs on another, order there,`,
    command: "so that the sale can't fork: set LIC_OFFICE to the URL of its --staff-listen.",
    page: "so that the sale can't fork.",
  }),
  productsDiffer: ({ difference }: { difference: Difference }) =>
    `${differenceText(difference)}. All its seats get the same terms.`,
  versionRises: ({ names }: { names: readonly string[] }) =>
    `The version of ${quoted(names)} rises. Seats in use, named users and used units carry over if all servers run a lic newer than 0.3.0.`,
  unitsKeepVersion: ({ feature, version, count }: { feature: string; version: string; count: number }) =>
    `${count} units of "${feature}" stay at version ${version}, because they have a counter of their own.`,
  /** `lic sign` prints the same sentence, so `@lic/core` has its words. */
  refusedByOldReleases: ({ sentence }: { sentence: string }) => sentence,
  onlyForJavaScript: ({ terms }: { terms: readonly string[] }) =>
    `Only products in JavaScript accept this file: the other clients need servers for ${terms.join(', ')}.`,
  desktopsOnlyForJavaScript: ({ terms }: { terms: readonly string[] }) =>
    `On desktops, only products in JavaScript support ${terms.join(', ')}. In any other client, the key takes a place, and the whole license is refused.`,
  tooLargeForHosting: ({ names, clientsMax }: { names: readonly string[]; clientsMax: number }) =>
    `A hosted server has room for ${clientsMax} clients at a time, which is less than the seats of ${quoted(names)}. More clients need the customer's own servers.`,
  desktopsFall: (facts: { before: number; after: number; day?: string | undefined }) =>
    `The number of desktops falls from ${facts.before} to ${facts.after}${facts.day === undefined ? '' : ` on ${facts.day}`}.`,
  oneProcess: ({ names, isFirst }: { names: readonly string[]; isFirst: boolean }) => ({
    text: `Only one process at a time can use ${quoted(names)}, so a second window is refused.`,
    command: `To allow any number, for all users of the machine, put "localSeats: uncounted" into the catalog${isFirst ? '' : ' and add --update'}.`,
    page: 'An admin can change that in the catalog.',
  }),
  permanentNeedsService: ({ days }: { days: number }) => ({
    text: `The sale is permanent, but its desktops stop at most ${days} days after your service does.`,
    command:
      'Before you close the service, run it that long with "wholeTerm: true" under "activation" in the catalog. lic office file writes such a file for one machine.',
    page: 'Before the service closes, an admin must give them files for the whole term.',
  }),
  productDiscontinued: ({ product }: { product: string }) =>
    `The catalog no longer has ${product}. The customer keeps it as it was sold.`,
  productChanged: ({ product }: { product: string }, reader: Reader) =>
    `The catalog has changed ${product}. The customer keeps it as it was sold${reader === 'command' ? ', unless you add --update' : ''}.`,
  addOnNotRenewed: ({ product, until }: { product: string; until: string }, reader: Reader) =>
    `The added ${product} ends on ${until}, and ${reader === 'command' ? '--renew' : 'a renewal'} leaves it out.`,
} satisfies Wordings;
