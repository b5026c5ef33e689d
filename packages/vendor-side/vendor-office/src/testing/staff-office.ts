import { type HttpExchange, type HttpHandler, type LogFields, silentLogger } from '@lic/interfaces';
import { OfficeService, type OfficeServiceOptions } from '../service/office-service.ts';
import { type CallInput, type CallName, pathOfCall, runCall } from '../staff/calls.ts';
import type { Role } from '../staff/roles.ts';
import { checkedOffice, SampleOffice, vendorKey } from './sample-office.ts';

/** Sends a request without a socket. `isRead` says whether the service has asked for the body. */
export function send(handle: HttpHandler | undefined, request: Partial<HttpExchange>, body: object = {}) {
  const pieces: Uint8Array[] = [];
  let [status, isRead] = [0, false];
  // biome-ignore lint/suspicious/noExplicitAny: Tests read any field of an answer.
  return new Promise<{ status: number; isRead: boolean; text: string; body: any }>((resolve) => {
    const exchange: Partial<HttpExchange> = {
      ...{ method: 'POST', address: '127.0.0.1', headers: {}, ...request },
      async readBody() {
        isRead = true;
        return Buffer.from(JSON.stringify(body));
      },
      begin(code) {
        status = code;
      },
      write: async (piece) => void pieces.push(piece),
      end() {
        const text = Buffer.concat(pieces).toString();
        resolve({ status, isRead, text, body: request.target === '/metrics' ? text : JSON.parse(text) });
      },
    };
    handle?.(exchange as HttpExchange);
  });
}

/** A sample office with the staff's port. Its local admin uses another instance of the store, as a command does. */
export async function staffOffice() {
  const sample = await SampleOffice.make();
  const office = checkedOffice(sample.directory.path, { runtime: sample.office.store.runtime });
  const log: LogFields[] = [];
  const write = (message: string, fields?: LogFields): void => void log.push({ ...fields, message });
  const tokens = new Map<string, string>();
  const staffed = {
    sample,
    log,
    tokens,
    service: undefined as OfficeService | undefined,
    async start(options: Partial<OfficeServiceOptions> = {}): Promise<void> {
      await staffed.service?.close();
      const logger = { ...silentLogger, info: write, warn: write, error: write };
      const usual = { signers: [vendorKey.privateKeyPem], version: '1', logger };
      staffed.service = await OfficeService.open(sample.office, { ...usual, ...options });
    },
    local: <Name extends CallName>(name: Name, input: CallInput<Name>) =>
      runCall(name, input, {
        office,
        clerk: { name: 'root', role: 'admin' },
        order: (...args) => office.issue(...args),
      }),
    async add(name: string, role: Role, expires?: number): Promise<void> {
      tokens.set(name, (await staffed.local('addStaff', { name, role, expires })).token);
    },
    ask(member: string, name: CallName, input: object = {}, request: Partial<HttpExchange> = {}) {
      const headers = { authorization: `Bearer ${tokens.get(member) ?? member}` };
      return send(staffed.service?.handleStaff, { target: pathOfCall(name), headers, ...request }, input);
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await staffed.service?.close();
      await sample[Symbol.asyncDispose]();
    },
  };
  return staffed;
}
