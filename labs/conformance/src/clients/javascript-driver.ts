// The driver of `@lic/client`: a program, and the reference for the drivers of other languages.
import { createInterface } from 'node:readline';
import { type Client, createClient, type Grant, type OpenBorrow, openBorrow } from '@lic/client';
import { fileBorrowStore, serversFrom } from '@lic/client/node';
import { errorCode, errorMessage, isLicError } from '@lic/interfaces';
import { tls } from '@lic/transport-tcp';
import * as z from 'zod';
import { type Command, commandSchema, type Fields } from '../driver-protocol.ts';

const clients = new Map<number, Client>();
const seats = new Map<number, Grant | OpenBorrow>();
const checkouts = new Map<number, AbortController>();

function write(line: object): void {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

function find<Value>(map: ReadonlyMap<number, Value>, handle: number): Value {
  const value = map.get(handle);
  if (value === undefined) throw new Error(`Nothing has the number ${handle}.`);
  return value;
}

function trustOf({ vendorKeys, revokedLicenses, revokedServerKeys }: Fields<'open'> | Fields<'openBorrow'>) {
  return { vendorKey: vendorKeys, revoked: { licenses: revokedLicenses, serverKeys: revokedServerKeys } };
}

function open(command: Fields<'open'>): void {
  const { vendor, servers = serversFrom({ vendor }), user, host, controlWaitMs } = command;
  const options = { servers, transports: [tls()], identity: { user, host }, controlWaitMs };
  clients.set(command.client, createClient({ ...options, ...trustOf(command) }));
}

async function checkout(call: number, { client, requests, waitMs }: Fields<'checkout'>): Promise<object> {
  const abort = new AbortController();
  checkouts.set(call, abort);
  const wanted = requests.map(({ seat: _, ...request }) => request);
  const onQueued = ({ position }: { position: number }): void => write({ event: 'queued', call, position });
  const [{ feature, ...options } = { feature: '' }] = wanted;
  const grants =
    wanted.length > 1
      ? await find(clients, client).checkoutAll(wanted)
      : [await find(clients, client).checkout(feature, { ...options, wait: waitMs, signal: abort.signal, onQueued })];
  return { seats: grants.map((grant, at) => watch(requests[at]?.seat ?? 0, grant)) };
}

function watch(seat: number, grant: Grant): object {
  seats.set(seat, grant);
  grant.on('lost', () => write({ event: 'lost', seat }));
  grant.on('resumed', () => write({ event: 'resumed', seat }));
  grant.on('ended', ({ code }) => write({ event: 'ended', seat, code }));
  // A short lease may be over before the checkout has returned.
  if (grant.state === 'lost') write({ event: 'lost', seat });
  const { feature, version, count, licensee, licenseId, vendorData, expiresAt } = grant;
  return { feature, version, count, licensee, licenseId, vendorData, expiresAtMs: expiresAt?.getTime() };
}

async function openFile(command: Fields<'openBorrow'>): Promise<object> {
  const { seat, file, host, releasedAt } = command;
  const opened = await openBorrow({ store: fileBorrowStore(file), host, releasedAt, ...trustOf(command) });
  seats.set(seat, opened);
  return { seats: [{ ...opened.borrow, licensee: opened.licensee, licenseId: opened.licenseId }] };
}

async function change(command: Command): Promise<void> {
  if (command.do === 'open') open(command);
  else if (command.do === 'cancel') find(checkouts, command.call).abort();
  else if (command.do === 'close') await find(clients, command.client).close();
  else if (command.do === 'return') await find(clients, command.client).returnBorrow(fileBorrowStore(command.file));
  else if (command.do === 'borrow') {
    const { client, feature, file, count, forMs } = command;
    await find(clients, client).borrow(feature, { store: fileBorrowStore(file), count, for: forMs });
  } else if (command.do === 'active' || command.do === 'checkin') {
    const seat = find(seats, command.seat);
    if ('borrow' in seat) await seat.close();
    else if (command.do === 'active') seat.active();
    else await seat.checkin();
  }
}

async function carryOut(id: number, command: Command): Promise<object> {
  switch (command.do) {
    case 'checkout':
      return checkout(id, command);
    case 'openBorrow':
      return openFile(command);
    case 'holds':
      return { holds: find(seats, command.seat).holds };
    case 'consume': {
      const { count, countMin } = command;
      return find(clients, command.client).consume(command.feature, { count, countMin });
    }
    default:
      await change(command);
      return {};
  }
}

function failureOf(error: unknown): object {
  const isCancelled = error instanceof Error && error.name === 'AbortError';
  const reason = isLicError(error) ? error.details?.['reason'] : undefined;
  return { error: isCancelled ? 'CANCELLED' : errorCode(error), reason, message: errorMessage(error) };
}

for await (const line of createInterface(process.stdin)) {
  const fields: unknown = JSON.parse(line);
  const { id } = z.object({ id: z.int() }).parse(fields);
  void carryOut(id, commandSchema.parse(fields))
    .catch(failureOf)
    .then((answer) => write({ ...answer, id }));
}
await Promise.all([...clients.values()].map((client) => client.close()));
