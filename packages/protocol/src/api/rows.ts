import { adminRoles } from '@lic/core/internal';
import * as z from 'zod';
import { denialSchema, holderDetails, statusReportSchema } from '../values.ts';
import { userGroup } from '../verb-facts.ts';

// Results of the queries. Times are in ISO 8601, UTC.

const pageOf = <Row extends z.ZodType>(row: Row) =>
  z.object({ rows: z.array(row), total: z.int().describe('the number of matching rows across all pages') });

export const callerSchema = z.object({
  name: z.string().nullable().describe("the administrator's name; null for a caller without a role"),
  role: z.enum(adminRoles).nullable(),
  seesNames: z.boolean().describe('if false, users and hosts are shown as `***`'),
  server: z.string().describe('the name of the responding server'),
  laterRole: z.enum(adminRoles).optional().describe('the verb `me` returns `helpdesk` here and null in `role`'),
  signIn: z
    .object({ provider: z.string(), loginRedirect: z.string() })
    .optional()
    .describe('if people can sign in: the name of the `provider`, and the `loginRedirect` of `lic login`'),
  hosted: z
    .object({ renewUrl: z.string().optional().describe('where the customer can renew or buy more seats') })
    .optional()
    .describe('present if the vendor hosts these seats'),
});

export const poolPageSchema = pageOf(statusReportSchema.shape.pools.element.omit({ open: true })).extend({
  next: z.int().optional().describe('the `offset` of the next page; a page with long rows has fewer than `limit`'),
  licenseHash: z.string().nullable().describe('offsets stay valid as long as this stays the same'),
});

/** The result of the query `pools`. */
export type PoolPage = z.infer<typeof poolPageSchema>;

export const licensesSchema = z.object({
  licenses: z.array(
    z.object({
      id: z.string(),
      vendor: z.string(),
      licensee: z.string(),
      issuedAt: z.string(),
      features: z.int().describe('the number of features'),
      startsAt: z.string().optional().describe('when its first feature starts; absent if one has no start'),
      endsAt: z.string().optional().describe('when its last feature expires; absent if one is permanent'),
      supersededBy: z.string().optional().describe('the license in the list that supersedes this one'),
    }),
  ),
});

export const licenseFilesSchema = z.object({
  files: z.array(z.object({ id: z.string(), text: z.string().describe('the signed file') })),
});

export const recoveryPreviewSchema = z.object({
  isLogShared: z.boolean().describe('the log is in a service such as etcd'),
  unappliedEntries: z.int().describe('log entries that the recovery would commit, and that `opening` does not reflect'),
  opening: z
    .object({
      earlier: z.array(z.object({ inMs: z.number(), features: z.array(z.string()) })),
      othersInMs: z.number(),
    })
    .optional()
    .describe("absent if the server can't tell before the recovery"),
  loss: z
    .object({
      keptIndex: z.int().describe('the last log entry that is kept'),
      lastIndex: z.int().describe('the last entry that the log is known to have had'),
      summary: z.string(),
      lines: z.array(z.string()).describe('what is lost, and which changes of access are repeated'),
    })
    .nullable()
    .optional()
    .describe('what the recovery would lose of a damaged log; null if the log is not damaged'),
});

export const policySeatsSchema = z.object({
  clients: z.array(
    z.object({
      allowed: z
        .int()
        .optional()
        .describe('additional seats that the client may check out; 0 if it is excluded, absent if there is no limit'),
      max: z.int().optional().describe('its lowest `max` rule'),
      reserved: z.int().describe('unused seats that are reserved for the client'),
    }),
  ),
});

const groups = z
  .array(z.string())
  .optional()
  .describe("the user's groups; absent if there are none, or if the caller has no role");

export const grantPageSchema = pageOf(
  statusReportSchema.shape.grants.element.extend({
    groups,
    silentMs: z
      .number()
      .optional()
      .describe('how long its client has been silent; absent unless a heartbeat is overdue'),
    idleMs: z.number().optional().describe('how long its user has been inactive; absent below five minutes'),
    kept: z
      .object({ shared: z.int(), lingering: z.int(), assigned: z.int() })
      .optional()
      .describe(
        'the seats that revoking or returning it would not free, because other grants share them, they linger, or they are assigned to a named user; absent if it has no `share`',
      ),
  }),
).extend({
  counts: z
    .object({ all: z.int(), borrowed: z.int(), idle: z.int(), silent: z.int() })
    .optional()
    .describe('the `total` without `only`, and with each of its values; absent if all are 0'),
  isActivityUnknown: z
    .literal(true)
    .optional()
    .describe('no leader has reported which clients are unresponsive or idle'),
  next: z.string().optional().describe('the `after` of the next page; absent on the last one'),
  rest: z.string().optional().describe('the `from` of the next page; absent on the last one'),
});

export const queuePageSchema = pageOf(
  z.object({
    id: z.string(),
    feature: z.string(),
    version: z.string().optional(),
    count: z.int(),
    user: z.string(),
    host: z.string(),
    ...holderDetails,
    groups,
    position: z.int().describe('from 1'),
    isAtLimit: z.boolean().optional().describe('it waits for a `max` rule before it joins the queue'),
    until: z.string().describe('when the checkout stops waiting'),
  }),
).extend({
  rest: z
    .string()
    .optional()
    .describe('the `from` of the next page, if more rows follow; such pages list the whole queue by arrival'),
});

export const denialPageSchema = pageOf(
  z.object({
    at: z.string().describe('when it was last recorded'),
    times: z.int().describe('equal denials'),
    feature: z.string(),
    count: z.int(),
    user: z.string(),
    host: z.string(),
    ...holderDetails,
    groups,
    code: z.string(),
    advice: z.string().describe('what would have helped'),
    message: z.string().optional().describe('the message that the user received; absent if names are masked'),
    rule: denialSchema.shape.rule.describe(
      'the rule that caused the denial; the text of a policy rule is masked like names',
    ),
  }),
);

export const userPageSchema = pageOf(
  z.object({
    user: z.string(),
    groups: z.array(z.string()),
    directoryGroups: z.array(userGroup()).optional().describe('how the directory assigns the user to groups'),
    hosts: z
      .array(z.string())
      .describe('up to ten hosts on which the user holds seats, is queued, or was recently denied'),
    seats: z.int().describe('seats currently held or borrowed, across all features'),
    named: z.array(z.object({ feature: z.string(), version: z.string(), since: z.string() })),
  }),
).extend({ warning: z.string().optional().describe('why users of the usage record may be missing') });

export const actPageSchema = pageOf(
  z.object({
    n: z.int().describe('the sequence number in the usage record'),
    at: z.string(),
    by: z.string(),
    verb: z.string(),
    about: z.string(),
    fields: z
      .record(z.string(), z.union([z.string(), z.number(), z.boolean(), z.readonly(z.array(z.string()))]))
      .optional()
      .describe('the request as structured data; requires ledger version 12'),
    done: z.string().optional().describe('when the action was performed, if it was recorded later'),
    text: z.string().optional().describe("a sentence, such as `revoked ann's seat of cad`"),
    refused: z.string().optional().describe('the error code, if the request was rejected'),
  }),
).extend({
  isCut: z.literal(true).optional().describe('older actions were not searched; `lic report --acts` lists all'),
});

export const rulePageSchema = pageOf(z.object({ line: z.int(), feature: z.string(), text: z.string() }));

export const groupPageSchema = pageOf(
  z.object({
    kind: z.enum(['group', 'hostGroup']),
    name: z.string(),
    directory: z.string().optional().describe('the directory group that the policy group refers to'),
    members: z.array(
      z.object({
        name: z.string(),
        holds: z.array(z.string()).describe('features'),
        holdsLeftOut: z.int().optional().describe('the number of features that are not listed'),
        through: z.string().optional().describe('the nested group that lists the user'),
      }),
    ),
    membersLeftOut: z.int().optional().describe('the number of members who are not listed'),
    holders: z.int().optional().describe('with `membersLeftOut`: the number of all members who hold seats'),
    rules: z.array(z.object({ line: z.int(), text: z.string() })).describe('the rules that refer to the group'),
    rulesLeftOut: z.int().optional().describe('the number of rules that are not listed'),
  }),
);

export const historySchema = z.object({
  from: z.string().describe('the start of the first step'),
  stepMs: z.int(),
  pools: z.array(
    z.object({
      feature: z.string(),
      version: z.string(),
      peaks: z.array(z.int()).describe('the most seats in use in each step; the last step is the current one'),
    }),
  ),
  poolsLeftOut: z.int().optional().describe('without `feature`: the number of pools that are not listed'),
});

export type Caller = z.infer<typeof callerSchema>;
export type Licenses = z.infer<typeof licensesSchema>;
export type LicenseFiles = z.infer<typeof licenseFilesSchema>;
export type GrantPage = z.infer<typeof grantPageSchema>;
export type QueuePage = z.infer<typeof queuePageSchema>;
export type DenialPage = z.infer<typeof denialPageSchema>;
export type GroupPage = z.infer<typeof groupPageSchema>;
export type UserPage = z.infer<typeof userPageSchema>;
export type ActPage = z.infer<typeof actPageSchema>;
export type History = z.infer<typeof historySchema>;
