import type { AdminRole } from '@lic/core';
import { adminRoles } from '@lic/core/internal';
import * as z from 'zod';
import * as facts from './verb-facts.ts';

/** What is declared about a verb. */
export interface Declaration<Fields, Result> {
  /** The verb's row in docs/reference/administration-requests.md and in the OpenAPI document. */
  readonly help: string;
  /** The role that its sender needs. verb-permissions.ts says what `helpdesk` may send. */
  readonly role: Exclude<AdminRole, 'helpdesk'>;
  readonly fields: Fields;
  /** The schema of the verb's result, which types its handler. It is built on demand, since few programs need it. */
  readonly result: () => Result;
}

/** The schema of a verb's request, with the schema of its result attached. */
export function verb<const Name extends string, Fields extends z.ZodRawShape, Result extends z.ZodType>(
  name: Name,
  { help, role, fields, result }: Declaration<Fields, Result>,
) {
  const request = z.strictObject({ verb: z.literal(name), ...fields });
  return Object.assign(request.describe(help).meta({ role }), { result });
}

/** The public key of an administrator's secret. */
export const publicKey = () =>
  z.string().regex(/^ed25519:[A-Za-z0-9_-]{43}$/, 'expected a public key: "ed25519:" and 43 characters of base64url');

/** A person who is signed in. */
export const signedIn = () => z.object({ name: z.string(), role: z.enum(adminRoles), until: facts.instant() });

/** The field that turns an action into its preview. */
export const dryRun = () => z.boolean().optional().describe('only describes the effect, or fails as the action would');
