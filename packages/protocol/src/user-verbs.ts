import * as z from 'zod';
import { dryRun, publicKey, verb } from './declare-verb.ts';
import { protocolLimits } from './limits.ts';
import { nameSchema } from './values.ts';
import * as facts from './verb-facts.ts';

const batchOf = <Item extends z.ZodType>(item: Item) => z.array(item).min(1).max(protocolLimits.usersPerRequestMax);
const isRequired = () => z.boolean().describe('the license key cannot check out seats');

/** The verbs for personal keys. Only the servers of hosted seats carry them out. */
export const userVerbs = () =>
  [
    verb('userKeys', {
      help: 'The users, jobs and services that have a personal key, by name and 10000 at a time',
      role: 'viewer',
      fields: {
        names: batchOf(nameSchema).optional().describe('only these names, matched as in a policy'),
        after: nameSchema.optional().describe('`next` from the previous page'),
      },
      result: () =>
        z.object({
          users: z.array(
            z.object({
              name: z.string(),
              isJob: z.boolean().describe('also true for a service'),
              isService: z.literal(true).optional(),
              since: facts.instant().optional().describe('when the expiry was set'),
              until: facts.instant().optional(),
              hasExpired: z.boolean(),
              seats: z.number().describe('in use under this name'),
            }),
          ),
          isRequired: isRequired(),
          next: z.string().optional().describe('present if more users follow'),
        }),
    }),
    verb('userAdd', {
      help: 'Issues personal keys to users, jobs or services that have none. Safe to retry with the same keys',
      role: 'admin',
      fields: {
        users: batchOf(z.strictObject({ name: nameSchema, key: publicKey() })).describe(
          'each entry has a `name` and a `key`, which is the public key of a new secret',
        ),
        isJob: z.boolean().optional().describe('the keys are for jobs; by default a name keeps its type'),
        isService: z
          .boolean()
          .optional()
          .describe('the keys are for services, which may name other users; by default a name keeps its type'),
        forMs: z
          .int()
          .min(1)
          .max(protocolLimits.rightMsMax)
          .optional()
          .describe('how long the keys are valid; by default they never expire'),
        replace: z.boolean().optional().describe('replaces existing keys'),
        dryRun: z.boolean().optional().describe('returns the same response without changing anything'),
      },
      result: () =>
        z.object({
          label: z.string().describe("the customer's label, which is a part of each personal key"),
          added: z.array(z.object({ name: z.string(), key: z.string(), check: z.string(), isReplaced: z.boolean() })),
          skipped: facts.texts().describe('names that already have another key'),
          until: facts.instant().optional(),
          isRequired: isRequired(),
        }),
    }),
    verb('userRemove', {
      help: 'Removes the personal keys of users or jobs, and ends their grants',
      role: 'operator',
      fields: { names: batchOf(nameSchema), dryRun: dryRun() },
      result: () =>
        z.object({
          removed: facts.texts(),
          unknown: facts.texts().describe('names that have no key'),
          ending: z
            .object({ grants: z.int(), queued: z.int() })
            .optional()
            .describe(
              'in a dry run: the numbers of grants that would end, and of queued checkouts that would be denied',
            ),
          grants: z
            .array(z.object({ id: z.string(), ...facts.holder(), feature: z.string(), count: z.number() }))
            .optional()
            .describe('grants that remain active because they were checked out with the license key'),
          borrows: z
            .array(z.object({ ...facts.holder(), feature: z.string(), count: z.number(), until: facts.instant() }))
            .describe('borrowed seats, which remain valid until they expire'),
          namedSeats: z
            .array(z.object({ user: z.string(), ...facts.pool() }))
            .describe('named-user seats, which keep their owners'),
          isRequired: isRequired(),
        }),
    }),
    verb('userRequire', {
      help: 'Sets whether checkouts require a personal key',
      role: 'admin',
      fields: { isRequired: isRequired(), dryRun: dryRun() },
      result: () => z.object({ isRequired: isRequired() }),
    }),
  ] as const;
