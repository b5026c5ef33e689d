import { plain } from '@lic/interfaces';
import { field } from './fields.ts';
import type { Wordings } from './words.ts';

/** The causes that only a shop's subscriptions have. */
export const subscriptionWordings = {
  periodsDecideProduct: ({ customer, product }: { customer: string; product: string }) => ({
    text: `The shop's paid periods decide the ${product} of ${customer}. Change the subscription in the shop,`,
    command: 'or take a period back with --undo.',
    page: 'or undo a period in the history.',
  }),
  periodsDecideTerm: ({ customer }: { customer: string }) => ({
    text: `The shop's paid periods decide the term of ${customer}. To give more time,`,
    command: 'use --add with --start and --for.',
    page: `use “Add” with a ${field('start')} and a ${field('for')}.`,
  }),
  periodsDecideMachines: ({ customer }: { customer: string }, reader) =>
    `The shop's paid periods decide the ${reader === 'command' ? 'machines' : 'desktops'} of ${customer}. Change the subscription in the shop.`,
  periodOfOwnServers: ({ customer }: { customer: string }) =>
    `The period is for hosted seats, but the key of ${customer} is not, and stays so if you accept it. Sell hosted seats as another customer.`,
  periodNeedsMachines: ({ customer }: { customer: string }) =>
    `${customer} has a key for desktops, so a period needs machines.`,
  periodTakesNoMachines: ({ customer }: { customer: string }) =>
    `${customer} has no key for desktops, so a period takes no machines.`,
  /** `names` are the customers whom the subscription may continue. */
  mayBeReturn: ({ names }: { names: readonly string[] }) => ({
    text: `The buyer of this new subscription has also paid for ${names.join(', ')}. If the same firm has come back, continue its customer, which keeps its key, data and servers. Otherwise make a new customer, and send the buyer the key.`,
    command: 'Accept it with --continue or --new.',
    page: 'Ask the buyer if you are not sure.',
  }),
  notACandidate: ({ customer, names }: { customer: string; names: readonly string[] }) =>
    plain(`The order can't be recorded for ${customer}, only for ${names.join(' or ')}.`),
  subscriptionsShareDesktops:
    'Another subscription of this customer has paid for other products on some of these days. If you accept, all desktops get the products of both on those days.',
} satisfies Wordings;
