import { orderText, type RecordedOrder } from './recorded-order.ts';
import { type Difference, differenceText } from './seat-refusals.ts';
import { quantitiesText, quoted, type Reader, type Wordings } from './words.ts';

/** The notes and cautions of a plan, which need no confirmation. */
export const noteWordings = {
  takesBack: ({ order }: { order: RecordedOrder }, reader: Reader) => `This undoes ${orderText(order, reader)}.`,
  mergedOnce: ({ order }: { order: RecordedOrder }, reader: Reader) =>
    `${orderText(order, reader)} was issued in both copies of the office and is counted once.`,
  notRenewedInCopy: (
    { product, quantity, until }: { product: string; quantity: number; until: string | undefined },
    reader: Reader,
  ) =>
    `${quantitiesText([[product, quantity]], reader)} expires on ${until}, because the other copy's renewal did not include it.`,
  orderInClone: ({ customer }: { customer: string }) => ({
    text: `${customer} has a license key, and no service is running on this copy of the office. If one is running on another copy, place the order there,`,
    command: "so that the two copies don't diverge: set LIC_OFFICE to that service's --staff-listen URL.",
    page: "so that the two copies don't diverge.",
  }),
  productsDiffer: ({ difference }: { difference: Difference }) =>
    `${differenceText(difference)}. All seats of that feature get the same terms.`,
  versionRises: ({ names }: { names: readonly string[] }) =>
    `This order raises the licensed version of ${quoted(names)}. Seats in use, named users and consumed units carry over to the new version.`,
  unitsKeepVersion: ({ feature, version, count }: { feature: string; version: string; count: number }) =>
    `${count} units of "${feature}" stay at version ${version}, because they have their own counter.`,
  onlyForJavaScript: ({ terms }: { terms: readonly string[] }) =>
    `Only JavaScript products accept this file: the other client libraries need a license server to support ${terms.join(', ')}.`,
  desktopsOnlyForJavaScript: ({ terms }: { terms: readonly string[] }) =>
    `On desktops, only JavaScript products support ${terms.join(', ')}. With any other client library, activating the key uses an activation slot, but the whole license is rejected.`,
  tooLargeForHosting: ({ names, clientsMax }: { names: readonly string[]; clientsMax: number }) =>
    `A hosted server allows ${clientsMax} clients at a time, which is fewer than the seats of ${quoted(names)}. For more clients, the customer needs its own servers.`,
  desktopsFall: (facts: { before: number; after: number; day?: string | undefined }) =>
    `The number of desktops falls from ${facts.before} to ${facts.after}${facts.day === undefined ? '' : ` on ${facts.day}`}.`,
  oneProcess: ({ names, isFirst }: { names: readonly string[]; isFirst: boolean }) => ({
    text: `Only one process at a time can use ${quoted(names)}, so a second instance of the application will be denied.`,
    command: `To let all users of the machine run any number of processes, set "localSeats: uncounted" in the catalog${isFirst ? '' : ' and add --update'}.`,
    page: 'An admin can remove this limit in the catalog.',
  }),
  permanentNeedsService: ({ days }: { days: number }) => ({
    text: `The sale is permanent, but its desktops stop working at most ${days} days after your service shuts down.`,
    command: `Before you shut down the service, set "wholeTerm: true" under "activation" in the catalog. Then keep the service running for ${days} days, so that each desktop can download a file that covers the whole term. For a single machine, \`lic office file\` writes such a file.`,
    page: 'Before the service shuts down, an admin must give each desktop a file that covers the whole term.',
  }),
  productDiscontinued: ({ product }: { product: string }) =>
    `The catalog no longer contains ${product}. The customer keeps the product as it was sold.`,
  productChanged: ({ product }: { product: string }, reader: Reader) =>
    `The catalog entry for ${product} has changed. The customer keeps the product as it was sold${reader === 'command' ? ', unless you add --update' : ''}.`,
  addOnNotRenewed: ({ product, until }: { product: string; until: string }, reader: Reader) =>
    `The ${product} add-on expires on ${until} and will not be extended by ${reader === 'command' ? '--renew' : 'a renewal'}.`,
} satisfies Wordings;
