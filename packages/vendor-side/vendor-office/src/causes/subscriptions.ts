import { plain } from '@lic/runtime/internal/text';
import { field } from './fields.ts';
import type { Wordings } from './words.ts';

/** The causes that only a shop's subscriptions have. */
export const subscriptionWordings = {
  periodsDecideProduct: ({ customer, product }: { customer: string; product: string }) => ({
    text: `The shop's paid periods determine the ${product} of ${customer}. Change the subscription in the shop,`,
    command: 'or undo a period with --undo.',
    page: 'or undo a period in the history.',
  }),
  periodsDecideTerm: ({ customer }: { customer: string }) => ({
    text: `The shop's paid periods determine the term of ${customer}. To give more time,`,
    command: 'use --add with --start and --for.',
    page: `choose “Add” and fill in the ${field('start')} and ${field('for')} fields.`,
  }),
  periodsDecideMachines: ({ customer }: { customer: string }, reader) =>
    `The shop's paid periods determine the number of ${reader === 'command' ? 'machines' : 'desktops'} for ${customer}. Change the subscription in the shop.`,
  periodOfOwnServers: ({ customer }: { customer: string }) =>
    `The period is for hosted seats, but ${customer} does not have hosted seats, and accepting the order will not change that. To sell hosted seats to this buyer, use a different customer name.`,
  periodNeedsMachines: ({ customer }: { customer: string }) =>
    `${customer} has a key for desktops, so a period must specify the number of machines.`,
  periodTakesNoMachines: ({ customer }: { customer: string }) =>
    `${customer} has no key for desktops, so a period can't specify a number of machines.`,
  /** `names` are the customers whom the subscription may continue. */
  mayBeReturn: ({ names }: { names: readonly string[] }) => ({
    text: `The buyer of this new subscription has also paid for ${names.join(', ')}. If the buyer is a returning customer, assign the subscription to the existing customer, whose key, data and servers stay the same. Otherwise create a new customer, and send the buyer the key.`,
    command: 'Accept the order with --continue for the existing customer, or with --new for a new customer.',
    page: 'If you are not sure, ask the buyer.',
  }),
  notACandidate: ({ customer, names }: { customer: string; names: readonly string[] }) =>
    plain(`The order can't be recorded for ${customer}. Choose ${names.join(' or ')}.`),
  subscriptionsShareDesktops:
    'The customer has another subscription, for different products, that overlaps this period. If you accept this order, all desktops get the products of both subscriptions during the overlap.',
} satisfies Wordings;
