import type { LicenseServer } from '@lic/core';
import { plain } from '@lic/runtime/internal/text';
import { untilText, type Wordings } from './words.ts';

type Addressed = Pick<LicenseServer, 'name' | 'address'>;

/** The refusals, warnings and notes about the machines that a license runs on. */
export const serverWordings = {
  noMachine: {
    command:
      'For a new customer, specify either --request FILE (for servers) or --host-id (for a single seat). The customer creates the request file with `lic request`. Alternatively, use `lic sell`, which requires neither option.',
    page: 'The order does not specify a machine for the license. Use “Sell”, which does not need one.',
  },
  noHostId: ({ name }: { name: string }) => ({
    text: `No request includes a host id for the server ${name}.`,
    command: 'Ask the customer for a request that includes a host id, or issue with --no-bind-hosts.',
    page: 'Ask the customer for a request that includes a host id.',
  }),
  serverKeyTwice: 'The requests contain the same server key twice. Each machine needs its own request.',
  wrongServerCount: ({ count, counts }: { count: number; counts: readonly number[] }) =>
    `The requests list ${count} servers, but a license must have ${counts.join(' or ')} (serverCounts in the catalog).`,
  severalNewServers: ({ count }: { count: number }) => ({
    text: `The request lists ${count} new servers, but a running triad can replace only one at a time. Replace the servers one by one, with a separate request for each.`,
    command: 'If no old server remains, specify the new triad with --request instead.',
    page: '',
  }),
  requestedServersLicensed: ({ customer, file }: { customer: string; file: string }) => ({
    text: `Nothing needs to be issued: ${file}, the latest file for ${customer}, already lists these machines.`,
    command: `If the customer has a license key, rerunning \`lic setup\` on each machine downloads the file. To send it instead: lic customers ${customer} -o FILE`,
    page: 'If the customer has a license key, the customer can download the file by rerunning the setup on each machine. Otherwise, send the file to the customer.',
  }),
  requestedServersUnlicensed: (facts: { customer: string; names: readonly string[]; isTriad: boolean }) => ({
    text: `The request for ${facts.names.join(' and ')} does not match the servers in the license of ${facts.customer}.`,
    command: [
      'Replace one server at a time with --rehost FILE.',
      ...(facts.isTriad ? ['If no old server remains, specify all machines of the new triad with --request.'] : []),
      `Requests from \`lic setup\` don't need a file. To list them, run: lic office orders ${facts.customer}`,
    ].join(' '),
    page: 'An admin must replace the servers. Requests made with the license key are listed under “Waiting”.',
  }),
  noNewServer: {
    text: 'The request contains no new server key, so there is no server to replace.',
    command: 'Omit --replaces.',
    page: '',
  },
  sameServers: {
    text: 'The license already lists the servers in this request.',
    command:
      'The customer can download the latest file with `lic setup`, or you can send it: lic customers NAME -o FILE',
    page: '',
  },
  addedServer: 'The request adds a server, but a rehost can only replace one.',
  unclearReplacedServer: ({ servers }: { servers: readonly Addressed[] }) => {
    const list = servers.map(({ name, address }) => `${name} (${address})`).join(', ');
    return {
      command: `Specify the server that the new machine replaces with --replaces NAME: ${list}.`,
      page: `The request does not specify which of these servers the new machine replaces: ${list}.`,
    };
  },
  revokedServerKey: ({ name }: { name: string }) => ({
    text: `The server key for ${name} has been revoked.`,
    command: 'Replace that server with --rehost.',
    page: 'An admin must replace that server first.',
  }),

  sharedAddress: ({ names, address }: { names: readonly string[]; address: string }) =>
    `The servers ${names.join(', ')} have the same address, ${address}, so only one of them can be reached.`,
  unknownLicense: ({ id }: { id: string }) => ({
    text: `The customer has license "${plain(id)}", but this office did not issue that license to this customer.`,
    command:
      'The customer could use that license in addition to the new one. To replace that license, specify it with --supersedes.',
    page: 'The customer could use that license in addition to the new one.',
  }),
  otherVendor: ({ name, vendor }: { name: string; vendor: string }) =>
    `The servers have a license from the vendor ${name}, so they will reject a file from ${vendor}.`,
  serverOfOtherCustomer: ({ name, customer }: { name: string; customer: string }) =>
    `The server key for ${name} also appears in a license issued to ${customer}.`,
  replacedKeyReturns: ({ name, file }: { name: string; file: string }) =>
    `${name} would revert to a server key that was replaced in ${file}. The request may be outdated.`,
  newTriad:
    "This order replaces more than one server, so the running triad can't load the new file. The customer must set up a new triad.",
  severalServersMove: ({ count }: { count: number }) =>
    `The request moves ${count} servers to other machines, so the old machines could form a quorum and run as a second triad.`,
  seatMovesWithPurchase: ({ customer }: { customer: string }) => ({
    text: `This moves all seats of ${customer} to the new machine, and the old machine's license will be revoked.`,
    command:
      'To license a second machine, use --product and --host-id under another customer name. To move the seats, first place a separate order with only --host-id.',
    page: 'To license a second machine, use another customer name.',
  }),
  unitsMoveWithSeat: 'the count of used units restarts at zero on the new machine.',
  unitsOfAdoptedLicense:
    'the count of units that are metered once restarts at zero. Units used under the superseded license are not deducted.',
  singleServerStays: ({ file, until }: { file: string; until: string | undefined }) =>
    `The single server's license file ${file} remains valid ${untilText(until)} and can't be recalled. The customer must stop that server first.`,
  oldTriadStays: ({ file, until }: { file: string; until: string | undefined }) =>
    `The old triad's license file ${file} remains valid ${untilText(until)} and can't be recalled. The customer must stop the old servers.`,
  borrowsLostInGrowth:
    "The new triad does not inherit the single server's state. Seats that are currently borrowed can be granted a second time, and the count of used units restarts at zero.",
  secondTriad: ({ names, file, until }: { names: readonly string[]; file: string; until: string | undefined }) =>
    `The machines that previously ran ${names.join(' and ')} can form a second triad using ${file}. That triad could grant a duplicate set of seats ${untilText(until)}, and would be rejected only by products that list the old servers as revoked.`,
  activatedInClone: ({ customer }: { customer: string }) =>
    `If another copy of the office is running as a service, it may activate other servers with the key of ${customer} before it receives this order, or may already have done so. The customer would then have two sets of seats.`,

  formerFileServes: ({ customer, until }: { customer: string; until: string | undefined }) =>
    `A file issued to ${customer} remains valid ${until === undefined ? 'with no known expiration date' : `until ${until}`} and can't be recalled. Its seats are available in addition to the new ones, and the servers no longer pull its renewals.`,
  requestRefused: "The license can't be issued:",
  machinesMissing: ({ names }: { names: readonly string[] }) =>
    `A new triad needs all of its machines, but these have not sent a request yet: ${names.join(', ')}.`,
  machinesExpected: ({ names }: { names: readonly string[] }) =>
    `These machines are also expected, but have not sent a request yet: ${names.join(', ')}. You can wait for those requests, or accept this one now and handle the others later.`,
  movePauses:
    'After you accept, checkouts pause for at least six minutes, and seats in use may be lost. Agree on a time with the customer.',
  moveIsFinal:
    "The service signs the new license once the customer's first server has downloaded a backup of the hosted server. Until then the move can be cancelled; afterwards it can't be undone.",
  moveWillClose:
    "The hosted server will close the next time it contacts the office. The service signs the new license once the customer's first server has downloaded a backup of the hosted server.",
  moveHasClosed:
    "The hosted server is closed, so no seats can be checked out. The service signs the new license once the customer's first server has downloaded a backup of the hosted server. Cancelling the move reopens the hosted server.",
  moveMayBeSigned:
    "The office was restored and may have lost the license for this move. Cancel the move only if the customer's own servers have no license; otherwise those servers and the hosted server would both grant the seats.",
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
        ? 'The triad may still need the old machine for a quorum. Renewals will not reach the triad until all new machines are admitted. Ask the customer to admit them by following the setup instructions. The old machine must keep running until its replacement has joined.'
        : 'Ask the customer to stop the old machine.';
    return `The old machine of ${facts.name} (${facts.address}) was replaced on ${facts.replacedOn}, but still pulled updates on ${facts.pulledOn}. Its file is valid ${untilText(facts.until)}. ${advice}`;
  },

  oldSeatRevoked: ({ from }: { from: string }) =>
    `The old machine's license file can't be recalled. That license will be added to the revocation list on ${from}.`,
  requestOfOtherServers: {
    text: 'The servers in the request differ from those in the license.',
    command: 'To replace a server, use --rehost.',
    page: 'This order does not change any server.',
  },
  earlierFileNeeded: ({ file }: { file: string }) =>
    `A triad can replace only one server at a time, so the customer must have loaded ${file} or a later file before loading this one.`,
  oldServerRevoked: ({ name, from }: { name: string; from: string }) =>
    `The old server key for ${name} will be added to the revocation list on ${from}.`,
  singleServerReplaced:
    "A single server can't be replaced while it is running. The customer must start the new server with this file.",
  newVendorKey: "The customer's products and servers must trust the new vendor key before this file is loaded.",
} satisfies Wordings;
