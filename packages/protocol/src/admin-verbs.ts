import { type AdminRole, adminNamePattern, adminRoles } from '@lic/core';
import * as z from 'zod';
import { checkoutItem, moreItems } from './checkout-item.ts';
import { protocolLimits } from './limits.ts';
import { querySchema } from './query-verbs.ts';
import { id128Schema, nameSchema } from './values.ts';

const serverName = nameSchema.describe('a name or rank, by default the asked server');
const drainedName = nameSchema.describe('a name or rank; needed if there are several servers');
const policyText = z.string().max(protocolLimits.policyCharsMax).describe('the policy file');
const reason = z.string().min(1).max(256).describe('told to the clients');

// Each description is the verb's row in docs/protocol.md. `role` is what its sender needs. `api/verb-results.ts` has the facts in its answer.

/** Verbs that the server in control carries out. Any other server forwards them to it. */
export const controlRequestSchema = z.discriminatedUnion('verb', [
  z
    .strictObject({ verb: z.literal('drain'), server: drainedName.optional() })
    .describe('Takes a server out of control until it is undrained')
    .meta({ role: 'operator' }),
  z
    .strictObject({ verb: z.literal('undrain'), server: drainedName.optional() })
    .describe('Lets a drained server take control again')
    .meta({ role: 'operator' }),
  z
    .strictObject({
      verb: z.literal('transfer'),
      to: nameSchema.optional().describe('a name or rank, by default the best other server'),
    })
    .describe('Hands control over')
    .meta({ role: 'operator' }),
  z
    .strictObject({
      verb: z.literal('reload'),
      license: z
        .string()
        .max(protocolLimits.reloadBytesMax)
        .optional()
        .describe('the text of all licenses, one after the other; by default the configured files of the asked server'),
      dryRun: z.boolean().optional().describe('all servers verify the licenses, and nothing changes'),
    })
    .describe('Loads licenses in place of all that are in force')
    .meta({ role: 'admin' }),
  z
    .strictObject({
      verb: z.literal('revoke'),
      grants: z.array(nameSchema).min(1).max(protocolLimits.grantsMax).describe('their ids'),
      reason,
    })
    .describe('Ends grants')
    .meta({ role: 'operator' }),
  z
    .strictObject({ verb: z.literal('policyCheck'), text: policyText })
    .describe('A dry run of a policy')
    .meta({ role: 'viewer' }),
  z
    .strictObject({ verb: z.literal('policyApply'), text: policyText })
    .describe('Checks a policy and puts it into force')
    .meta({ role: 'admin' }),
  z
    .strictObject({ verb: z.literal('policyShow') })
    .describe('The policy in force')
    .meta({ role: 'viewer' }),
  z
    .strictObject({
      verb: z.literal('policyExplain'),
      user: nameSchema,
      feature: nameSchema,
      host: nameSchema.optional(),
      display: nameSchema.optional(),
      address: nameSchema.optional(),
      project: nameSchema.optional(),
      product: nameSchema.optional(),
    })
    .describe('Which rule of the policy decides for a user')
    .meta({ role: 'viewer' }),
  z
    .strictObject({
      verb: z.literal('remove'),
      holder: z
        .union([
          z.strictObject({ session: id128Schema }),
          z.strictObject({ user: nameSchema, host: nameSchema.optional() }),
          z.strictObject({ host: nameSchema }),
        ])
        .describe('`session`, or `user` and `host`, or one of the two'),
      reason,
    })
    .describe('Ends all grants of a dead holder')
    .meta({ role: 'operator' }),
  z
    .strictObject({
      verb: z.literal('explain'),
      ...checkoutItem,
      more: moreItems.optional(),
      user: nameSchema,
      host: nameSchema,
      project: nameSchema.optional(),
      product: nameSchema.optional(),
      address: nameSchema.optional().describe("the client's"),
    })
    .describe('The result that a checkout by a client without seats would have now')
    .meta({ role: 'viewer' }),
  z
    .strictObject({
      verb: z.literal('return'),
      borrow: nameSchema.describe('its id in reports, such as `b12`'),
    })
    .describe('Returns a borrow in place of its client, which is not told and may use the seats until the end')
    .meta({ role: 'operator' }),
  z
    .strictObject({ verb: z.literal('names'), feature: nameSchema.optional() })
    .describe('Lists the owners of seats with named users; from protocol version 3 on')
    .meta({ role: 'viewer' }),
  z
    .strictObject({
      verb: z.literal('name'),
      feature: nameSchema,
      version: nameSchema.optional().describe('if several versions have named users'),
      free: nameSchema.optional().describe('the user who loses a seat'),
      user: nameSchema.optional().describe('the user who gets one'),
    })
    .describe('Frees a seat with a named user, gives one to a user, or both; from protocol version 3 on')
    .meta({ role: 'operator' }),
  z
    .strictObject({ verb: z.literal('admins') })
    .describe('All administrators')
    .meta({ role: 'viewer' }),
  z
    .strictObject({
      verb: z.literal('adminAdd'),
      name: z.string().regex(adminNamePattern).describe('letters, digits, and `.`, `_`, `-`, `@` between them'),
      key: z
        .string()
        .regex(/^ed25519:[A-Za-z0-9_-]{43}$/)
        .describe('the public key of their secret'),
      role: z.enum(adminRoles).describe('`viewer`, `operator` or `admin`'),
      forMs: z
        .int()
        .min(1)
        .max(protocolLimits.rightMsMax)
        .optional()
        .describe('how long the right lasts; without it, it has no end'),
    })
    .describe('Gives a right, in place of the one that the administrator has')
    .meta({ role: 'admin' }),
  z
    .strictObject({ verb: z.literal('adminRemove'), name: nameSchema })
    .describe('Takes the right of an administrator')
    .meta({ role: 'admin' }),
  z
    .strictObject({ verb: z.literal('alertsTest') })
    .describe('Every server sends a test alert to its receivers')
    .meta({ role: 'operator' }),
  z
    .strictObject({
      verb: z.literal('backup'),
      next: id128Schema.optional().describe('of the previous answer, within 30 s; without it a backup begins'),
    })
    .describe('A part of a snapshot of the ledger; at most two are read at a time')
    .meta({ role: 'operator' }),
  z
    .strictObject({ verb: z.literal('rollbackAccept') })
    .describe('Records a recovery after all servers were restored to older copies')
    .meta({ role: 'admin' }),
  z
    .strictObject({ verb: z.literal('time') })
    .describe('License time and the clocks of the servers')
    .meta({ role: 'viewer' }),
  z
    .strictObject({ verb: z.literal('timeAccept') })
    .describe('Lets license time leap to the clocks')
    .meta({ role: 'operator' }),
]);

/** Verbs that the named server carries out itself, with or without a quorum. */
export const recoveryRequestSchema = z.discriminatedUnion('verb', [
  z
    .strictObject({ verb: z.literal('repair'), server: serverName.optional() })
    .describe('Refills a damaged server, or opens its disk again')
    .meta({ role: 'operator' }),
  z
    .strictObject({ verb: z.literal('form') })
    .describe('Forms a triad from the asked server and one other')
    .meta({ role: 'admin' }),
  z
    .strictObject({
      verb: z.literal('recover'),
      server: serverName.optional(),
      keep: z
        .union([z.literal(true), id128Schema])
        .optional()
        .describe(
          'of two processes with one identity, the boot id of the one that continues, or `true` for the asked one',
        ),
    })
    .describe('Lets a server continue alone after the others are lost for good; with `keep` nothing is recovered')
    .meta({ role: 'admin' }),
]);

/** Any server answers this itself. */
const usageSchema = z
  .strictObject({
    verb: z.literal('usage'),
    from: z.int().min(1).optional().describe("the first record's number, by default 1"),
  })
  .describe('Lines of the usage record, as many as fit a page of about 256 KiB')
  .meta({ role: 'viewer' });

/** A request for an administrative verb. */
export const adminRequestSchema = z.discriminatedUnion('verb', [
  ...controlRequestSchema.options,
  ...recoveryRequestSchema.options,
  usageSchema,
  ...querySchema.options,
]);

export type ControlRequest = z.infer<typeof controlRequestSchema>;
export type RecoveryRequest = z.infer<typeof recoveryRequestSchema>;

const roles = new Map(
  adminRequestSchema.options.map((schema) => [schema.shape.verb.value, schema.meta()?.['role'] as AdminRole]),
);

/** The role that an administrator needs for a verb. */
export const roleFor = (verb: z.infer<typeof adminRequestSchema>['verb']): AdminRole => roles.get(verb) ?? 'admin';
