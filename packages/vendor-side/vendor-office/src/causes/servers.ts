import type { LicenseServer } from '@lic/core';
import { plain } from '@lic/interfaces';
import { untilText, type Wordings } from './words.ts';

type Addressed = Pick<LicenseServer, 'name' | 'address'>;

/** The refusals, warnings and notes about the machines that a license runs on. */
export const serverWordings = {
  noMachine: {
    command:
      'A first license requires --request FILE, which the customer creates with lic request, or --host-id for a single seat. lic sell requires neither.',
    page: 'The order does not specify a machine for the license. Use “Sell”, which does not need one.',
  },
  noHostId: ({ name }: { name: string }) => ({
    text: `No request includes a host id for the server ${name}.`,
    command: 'Ask for a request that includes one, or issue with --no-bind-hosts.',
    page: 'Ask for a request that includes one.',
  }),
  serverKeyTwice: 'The requests contain the same server key twice. Each machine needs its own request.',
  wrongServerCount: ({ count, counts }: { count: number; counts: readonly number[] }) =>
    `The requests list ${count} servers, but a license must have ${counts.join(' or ')} (serverCounts in the catalog).`,
  severalNewServers: ({ count }: { count: number }) => ({
    text: `The request lists ${count} new servers, but a running triad can replace only one at a time. Rehost each with its own request.`,
    command: 'If no old server remains, specify the new triad with --request instead.',
    page: '',
  }),
  requestedServersLicensed: ({ customer, file }: { customer: string; file: string }) => ({
    text: `Nothing needs to be issued: ${file}, the latest file for ${customer}, already lists these machines.`,
    command: `With a license key, they download it when the customer reruns lic setup on each machine. To send it instead: lic customers ${customer} -o FILE`,
    page: 'If the customer has a license key, rerunning the setup on each machine downloads the file. Otherwise send the latest file.',
  }),
  requestedServersUnlicensed: (facts: { customer: string; names: readonly string[]; isTriad: boolean }) => ({
    text: `The license of ${facts.customer} does not list ${facts.names.join(' and ')} as requested.`,
    command: [
      'Replace one server at a time with --rehost FILE.',
      ...(facts.isTriad ? ['If no old server remains, specify all machines of the new triad with --request.'] : []),
      `Requests from lic setup don't need a file: lic office orders ${facts.customer}`,
    ].join(' '),
    page: 'An admin must replace the servers. Requests made with the license key are under “Waiting”.',
  }),
  noNewServer: {
    text: 'The request has no new server key, so it replaces no server.',
    command: 'Omit --replaces.',
    page: '',
  },
  sameServers: {
    text: 'The license already lists the servers in this request.',
    command: 'They can download the latest file with lic setup, or you can send it: lic customers NAME -o FILE',
    page: '',
  },
  addedServer: 'The request adds a server, but a rehost can only replace one.',
  unclearReplacedServer: ({ servers }: { servers: readonly Addressed[] }) => {
    const list = servers.map(({ name, address }) => `${name} (${address})`).join(', ');
    return {
      command: `Specify the server that the new machine replaces with --replaces NAME: ${list}.`,
      page: `The request does not say which server the new machine replaces: ${list}.`,
    };
  },
  revokedServerKey: ({ name }: { name: string }) => ({
    text: `The key of ${name} is revoked.`,
    command: 'Replace that server with --rehost.',
    page: 'An admin must replace that server first.',
  }),

  sharedAddress: ({ names, address }: { names: readonly string[]; address: string }) =>
    `The servers ${names.join(', ')} have the same address, ${address}, so only one of them can be reached there.`,
  unknownLicense: ({ id }: { id: string }) => ({
    text: `The customer has license "${plain(id)}", which this office has not issued to them.`,
    command: 'Its seats would add to the new ones, unless you name it with --supersedes.',
    page: 'The seats of that license would be available in addition to the new ones.',
  }),
  otherVendor: ({ name, vendor }: { name: string; vendor: string }) =>
    `The servers have a license of the vendor ${name}, so they refuse a file of ${vendor}.`,
  serverOfOtherCustomer: ({ name, customer }: { name: string; customer: string }) =>
    `The key of ${name} is also in a license of ${customer}.`,
  replacedKeyReturns: ({ name, file }: { name: string; file: string }) =>
    `${name} gets a key back that ${file} has replaced. The request may be outdated.`,
  newTriad: "Several servers change, so the running triad can't load this file: it is for a new triad.",
  severalServersMove: ({ count }: { count: number }) =>
    `The request moves ${count} servers to other machines, enough for a second triad.`,
  seatMovesWithPurchase: ({ customer }: { customer: string }) => ({
    text: `This moves all seats of ${customer} to the new machine, and the old machine's license will be revoked.`,
    command:
      'For a second machine, order --product with --host-id under another customer name. To move the seats, order --host-id alone first.',
    page: 'Sell a second machine under another customer name.',
  }),
  unitsMoveWithSeat: 'the used units start anew on the new machine.',
  unitsOfAdoptedLicense:
    'units that are metered once start anew. What was used under the superseded license is not deducted.',
  singleServerStays: ({ file, until }: { file: string; until: string | undefined }) =>
    `The single server's file ${file} still serves its seats ${untilText(until)}, and can't be recalled. The customer must stop that server first.`,
  oldTriadStays: ({ file, until }: { file: string; until: string | undefined }) =>
    `The old triad's file ${file} still serves its seats ${untilText(until)}, and can't be recalled. The customer must stop the old servers.`,
  borrowsLostInGrowth:
    "The servers form a new triad, so the single server's borrows are lost: their seats are granted again, and used units start anew.",
  secondTriad: ({ names, file, until }: { names: readonly string[]; file: string; until: string | undefined }) =>
    `The old machines of ${names.join(' and ')} can form a second triad with ${file}, and grant its seats again ${untilText(until)}. Only products that list them as revoked refuse it.`,
  activatedInClone: ({ customer }: { customer: string }) =>
    `A service on another copy of the office may have given the key of ${customer} to other servers already, or may do so before it has this order. The customer would then have two pools.`,

  formerFileServes: ({ customer, until }: { customer: string; until: string | undefined }) =>
    `A file of ${customer} still serves ${until === undefined ? 'without a known end' : `until ${until}`}, and can't be recalled. Its seats add to the new ones, and the servers no longer pull its renewals.`,
  requestRefused: "It can't be issued:",
  machinesMissing: ({ names }: { names: readonly string[] }) =>
    `A new triad needs all of its machines, and these have not asked yet: ${names.join(', ')}.`,
  machinesExpected: ({ names }: { names: readonly string[] }) =>
    `These machines are also expected, but have not sent a request yet: ${names.join(', ')}. Wait and decide on all of them together, or accept now and decide on the rest later.`,
  movePauses:
    'After you accept, checkouts pause for at least six minutes, and seats in use may be lost. Agree on a time with the customer.',
  moveIsFinal:
    "The service signs the new license once the first server has a backup of the hosted one. Until then the move can be cancelled; afterwards it can't be undone.",
  moveWillClose:
    'The hosted server will close at its next pull. The service signs the new license once the first server has a backup.',
  moveHasClosed:
    'The hosted server is closed, so no seats can be checked out. The service signs the new license once the first server has a backup. Cancelling the move reopens the hosted server.',
  moveMayBeSigned:
    "The office was restored and may have lost the license for this move. Cancel the move only if the customer's own servers have no license; otherwise both would grant the seats.",
  moveRefused: ({ message }: { message: string }) => message,
  replacedServerPulls: (facts: {
    name: string;
    address: string;
    replacedOn: string;
    pulledOn: string;
    until?: string | undefined;
    mayBeNeeded?: boolean | undefined;
  }) => {
    const advice =
      facts.mayBeNeeded === true
        ? 'The triad may still need the old machine for a quorum, and gets no renewal until all new machines are admitted. Ask the customer to admit them as the setup instructs, and to stop the old machine only after its replacement has joined.'
        : 'Ask the customer to stop it.';
    return `The old machine of ${facts.name} (${facts.address}) was replaced on ${facts.replacedOn}, but still pulled updates on ${facts.pulledOn}. Its file is valid ${untilText(facts.until)}. ${advice}`;
  },

  oldSeatRevoked: ({ from }: { from: string }) =>
    `The old machine's file can't be recalled. Its license will be on the list of revoked licenses starting ${from}.`,
  requestOfOtherServers: {
    text: 'The servers in the request differ from those in the license.',
    command: 'Only --rehost changes a server.',
    page: 'This order does not change any server.',
  },
  earlierFileNeeded: ({ file }: { file: string }) =>
    `A triad replaces one server at a time, so the customer must have loaded ${file} or a later file.`,
  oldServerRevoked: ({ name, from }: { name: string; from: string }) =>
    `The old key of ${name} is in the list of revoked keys from ${from} on.`,
  singleServerReplaced:
    'A single server is not exchanged while it runs: the customer starts the new one with this file.',
  newVendorKey: "The customer's products and servers must list the new vendor key first.",
} satisfies Wordings;
