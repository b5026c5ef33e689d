import type * as z from 'zod';
import { checkInput } from '../input/check-input.ts';
import { customerIdSchema } from '../journal/entries.ts';
import { unknownCustomer } from '../journal/journal.ts';
import { customerCalls } from './customer-calls.ts';
import type { CallContext, Declaration } from './declare-call.ts';
import { lookupCalls } from './lookup-calls.ts';
import { officeCalls } from './office-calls.ts';
import { orderCalls } from './order-calls.ts';
import { assertRole, type Clerk } from './roles.ts';
import { updateCalls } from './update-calls.ts';

/** All that a clerk can do. The commands, the staff's port and its OpenAPI document follow from this table. */
export const staffCalls = { ...customerCalls, ...lookupCalls, ...orderCalls, ...updateCalls, ...officeCalls };

export type CallName = keyof typeof staffCalls;
export type CallInput<Name extends CallName> = z.input<(typeof staffCalls)[Name]['input']>;
export type CallResult<Name extends CallName> = Awaited<ReturnType<(typeof staffCalls)[Name]['run']>>;

/** The path of a call on the staff's port, such as `/v1/staff/last-file`. */
export function pathOfCall(name: CallName): string {
  return `/v1/staff/${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

/** Throws `FORBIDDEN` unless the clerk's role allows the call. */
export function assertMayCall(clerk: Clerk, name: CallName): void {
  assertRole(clerk, staffCalls[name].role, { kind: 'call', name });
}

/** Makes a call: checks the clerk's role, validates the input, and runs it. Every caller goes through here. */
export async function runCall<Name extends CallName>(
  name: Name,
  input: unknown,
  context: CallContext,
): Promise<CallResult<Name>> {
  assertMayCall(context.clerk, name);
  const declared: Declaration = staffCalls[name];
  const checked = checkInput(
    declared.input,
    input,
    declared.invalid ?? { code: 'INVALID_ARGUMENT', subject: 'The call' },
  );
  // A name that no customer can have need not reach a store, which may be unable to hold it.
  const { customer } = checked as { readonly customer?: string };
  if (customer !== undefined && !customerIdSchema.safeParse(customer).success) throw unknownCustomer(customer);
  return (await declared.run(checked, context)) as CallResult<Name>;
}
