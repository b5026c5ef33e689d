import type { LicenseSigner } from '@lic/core';
import type { ErrorCode } from '@lic/interfaces';
import * as z from 'zod';
import type { Office } from '../office/office.ts';
import type { Activations } from '../sales/activations.ts';
import type { Clerk, Role } from './roles.ts';

/** Where and for whom a call runs. */
export interface CallContext {
  readonly office: Office;
  readonly clerk: Clerk;
  /** Issues an order with the signer that this process has, if any. */
  readonly order: Activations['order'];
  /** Lists the service's problems. Absent if the call does not run in a service. */
  readonly problems?: Activations['check'];
  /** The signer for a file that is no order's. Absent if this process has none. */
  readonly signer?: LicenseSigner | undefined;
}

/** What is declared about a call. */
export interface Declaration<Input extends z.ZodType = z.ZodType, Result extends object = object> {
  /** The call's line in the OpenAPI document. */
  readonly summary: string;
  /** The lowest role that may make the call. An order may need a higher one. */
  readonly role: Role;
  /** Whether the call can change the office. The service logs such calls. */
  readonly isChange?: true;
  readonly input: Input;
  /** The error for an input that the schema refuses. Default: `INVALID_ARGUMENT`. */
  readonly invalid?: { readonly code: ErrorCode; readonly subject: string };
  /** The largest input over HTTP. Default: as on the public port. */
  readonly bodyBytesMax?: number;
  /** The schema of the result, for the OpenAPI document. */
  readonly answer: z.ZodType;
  run(input: z.output<Input>, context: CallContext): Promise<Result>;
}

/** Declares a call. Its schema types its handler, and the handler types its result. */
export function call<Input extends z.ZodType, Result extends object>(
  declaration: Declaration<Input, Result>,
): Declaration<Input, Result> {
  return declaration;
}

/** The schema of a result whose fields a type of `@lic/vendor` documents. */
export function objectOfType(name: string): z.ZodType {
  return z.looseObject({}).describe(`See the type ${name} in @lic/vendor.`);
}

/** The room in a body for the fields beside a file's text. */
export const fieldsBytesMax = 65_536;

/** The answer of a change that has no result. */
export const nothingSchema = z.object({});
