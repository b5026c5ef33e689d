import * as z from 'zod';
import { verb } from './declare-verb.ts';
import { ifUsed } from './if-used.ts';
import { id128Schema, nameSchema, nextStepSchema } from './values.ts';
import * as facts from './verb-facts.ts';

const serverName = nameSchema.describe('a name or rank, by default the queried server');

/** The first entries of a list, as text, and the length of the whole list. */
const excerpt = () => z.object({ count: z.int(), first: facts.texts() });

const nextSteps = () => z.array(nextStepSchema).optional().describe('the steps that follow this request');

const copy = () => z.string().optional().describe("the copy of the log, in the server's data directory");

const givenUp = () =>
  z.object({
    sharedRecords: z.int().nullable().describe('the last usage record common to both sides; null if unknown'),
    seats: excerpt(),
    borrows: excerpt(),
    returned: excerpt().optional().describe('borrows that only this side knows to be returned'),
    consumed: excerpt(),
    consumptions: excerpt().optional().describe('the requests that `consumed` adds up'),
    refunds: excerpt().optional().describe('units that only this side knows to be refunded'),
    licenses: excerpt(),
    policy: excerpt(),
    administrators: excerpt(),
    users: excerpt().describe('named users and personal keys'),
    listedBefore: z
      .enum(['yes', 'possibly'])
      .optional()
      .describe(
        'whether the preview on another server of this instance has had the same entries; absent if it has no other',
      ),
    unknown: facts.texts().describe('why the lists may be incomplete'),
  });

/** Verbs that the named server carries out itself, with or without a quorum. */
export const recoveryRequestSchema = /* @__PURE__ */ ifUsed(() =>
  z.discriminatedUnion('verb', [
    verb('repair', {
      help: 'Resyncs a damaged server from the others, or reopens its disk',
      role: 'operator',
      fields: { server: serverName.optional() },
      result: () =>
        z.object({
          server: z.string(),
          repair: z.enum(['refill', 'reopen']),
          why: z.string(),
          copy: copy(),
          nextSteps: nextSteps(),
        }),
    }),
    verb('rejoin', {
      help: "Sets the queried server's log and usage files aside, and joins another server's instance; never forwarded",
      role: 'admin',
      fields: {
        server: nameSchema.optional().describe('a name or rank; all other servers reject the request'),
        join: nameSchema.describe('the name or rank of a server of the instance to keep'),
        dryRun: z
          .boolean()
          .optional()
          .describe('changes nothing; the response lists the data that exists only in this instance'),
      },
      result: () =>
        z.object({
          server: z.string(),
          join: z.string(),
          instance: z.string().describe('the instance that is joined'),
          rollback: z.string().optional().describe('a warning, if the rejoin limits a rollback of the server'),
          copies: facts.texts().optional().describe('the directories of the copies; absent in a dry run'),
          givenUp: givenUp()
            .optional()
            .describe("in a dry run: the data that exists only in the queried server's instance"),
          lines: facts.lines().optional(),
          nextSteps: nextSteps(),
        }),
    }),
    verb('form', {
      help: 'Forms a triad from the queried server and one other',
      role: 'admin',
      fields: {},
      result: () => z.object({ absent: facts.texts().describe('names of servers') }),
    }),
    verb('recover', {
      help: 'Lets a server continue alone while the others are lost or stopped; with `keep`, nothing is recovered',
      role: 'admin',
      fields: {
        server: serverName.optional(),
        keep: z
          .union([z.literal(true), id128Schema])
          .optional()
          .describe(
            'if two processes share an identity: the boot id of the process to keep, or `true` for the queried process',
          ),
      },
      result: () =>
        z.object({
          server: z.string(),
          damage: z.object({ file: z.string(), offset: z.int(), what: z.string() }).nullable().optional(),
          copy: copy(),
          lines: facts.lines().optional(),
          kept: z.string().optional().describe('returned instead of `damage` if `keep` is set'),
        }),
    }),
  ]),
);

export type RecoveryRequest = z.infer<typeof recoveryRequestSchema>;
