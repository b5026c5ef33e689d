import type { AdminRole } from '@lic/core';
import { adminNamePattern, adminRoles, ledgerLimits, licenseFilesMax, policyLimits } from '@lic/core/internal';
import * as z from 'zod';
import { checkoutItem, moreItems } from './checkout-item.ts';
import { type Declaration, dryRun, publicKey, signedIn, verb } from './declare-verb.ts';
import { ifUsed } from './if-used.ts';
import { protocolLimits } from './limits.ts';
import { querySchema } from './query-verbs.ts';
import { recoveryRequestSchema } from './recovery-verbs.ts';
import { signInRequestSchema } from './sign-in-verbs.ts';
import { userVerbs } from './user-verbs.ts';
import { denialSchema, id128Schema, nameSchema } from './values.ts';
import * as facts from './verb-facts.ts';

const drainedName = nameSchema.describe('a server name or rank; required if there are several servers');
const policyText = z.string().max(protocolLimits.policyCharsMax).describe('the policy file');
const via = nameSchema.optional().describe('the account of a service that asks for `user`');
const reason = z.string().min(1).max(256).describe('sent to the clients');
const licenseTexts = z.string().max(protocolLimits.reloadBytesMax);
const licenseChange = {
  dryRun: z.boolean().optional().describe('all servers verify the licenses without loading them'),
  changeId: nameSchema.optional().describe('the id returned by a dry run; confirms only the previewed change'),
};
const yes = z.boolean().optional().describe('confirms any loss of seats or grants');

/** Verbs that the leader carries out. Any other server forwards them to it. */
export const controlRequestSchema = /* @__PURE__ */ ifUsed(() =>
  z.discriminatedUnion('verb', [
    verb('drain', {
      help: 'Prevents a server from leading until it is undrained',
      role: 'operator',
      fields: { server: drainedName.optional(), dryRun: dryRun() },
      result: facts.drained,
    }),
    verb('undrain', {
      help: 'Lets a drained server become the leader again',
      role: 'operator',
      fields: { server: drainedName.optional(), dryRun: dryRun() },
      result: facts.drained,
    }),
    verb('transfer', {
      help: 'Transfers leadership',
      role: 'operator',
      fields: {
        to: nameSchema
          .optional()
          .describe('a server name or rank; by default the most suitable other server is chosen'),
        dryRun: dryRun(),
      },
      result: () => z.object({ inControl: z.int().describe('the rank'), name: z.string() }),
    }),
    verb('reload', {
      help: 'Replaces all active licenses',
      role: 'admin',
      fields: {
        license: licenseTexts
          .optional()
          .describe("the concatenated text of all licenses; by default the queried server's configured files"),
        ...licenseChange,
      },
      result: facts.licenseChange,
    }),
    verb('licenseAdd', {
      help: 'Adds licenses, and drops superseded and expired ones',
      role: 'admin',
      fields: {
        license: licenseTexts.describe('the concatenated text of the licenses'),
        ...licenseChange,
        yes,
      },
      result: facts.licenseChange,
    }),
    verb('licenseRemove', {
      help: 'Removes active licenses',
      role: 'admin',
      fields: { ids: z.array(z.string().min(1).max(256)).min(1).max(licenseFilesMax), ...licenseChange, yes },
      result: facts.licenseChange,
    }),
    verb('revoke', {
      help: 'Ends grants',
      role: 'operator',
      fields: {
        grants: z.array(nameSchema).min(1).max(protocolLimits.grantsMax).describe('the ids of the grants'),
        reason,
        dryRun: dryRun(),
      },
      result: facts.ended,
    }),
    verb('policyCheck', {
      help: 'A dry run of a policy',
      role: 'viewer',
      fields: { text: policyText },
      result: facts.policyPreview,
    }),
    verb('policyApply', {
      help: 'Validates and applies a policy',
      role: 'admin',
      fields: {
        text: policyText,
        ifRevision: nameSchema
          .optional()
          .describe('the `revision` that was edited; the request fails if another policy is active'),
      },
      result: () => facts.policyPreview().extend({ rules: z.int().describe('the number of rules') }),
    }),
    verb('policyShow', {
      help: 'The active policy',
      role: 'viewer',
      fields: {},
      result: () =>
        z.object({
          text: z.string().nullable().describe('null if there is no policy'),
          revision: facts.revision(),
          rules: z.array(facts.rule()).optional(),
          lines: facts.lines(),
        }),
    }),
    verb('policyExplain', {
      help: 'Explains which policy rule applies to a user',
      role: 'viewer',
      fields: {
        user: nameSchema,
        feature: nameSchema,
        host: nameSchema.optional(),
        display: nameSchema.optional(),
        address: nameSchema.optional(),
        project: nameSchema.optional(),
        product: nameSchema.optional(),
        via,
      },
      result: () =>
        z.object({
          user: z.string(),
          feature: z.string(),
          allowed: z.boolean(),
          code: z.string().optional(),
          rule: facts.rule().optional(),
          checkoutCode: z
            .string()
            .optional()
            .describe('the policy or license denial that a one-seat checkout would get now'),
          ...facts.matchingRules().shape,
          priority: z.number(),
          priorityRule: facts.rule().optional(),
          pools: z
            .array(facts.servingPool())
            .optional()
            .describe('the suites and token pools that could provide the feature'),
          ...facts.location(),
          groups: z.array(facts.userGroup()).optional(),
          lines: facts.lines(),
        }),
    }),
    verb('directoryShow', {
      help: "The policy's groups from the directory, and the last sync",
      role: 'viewer',
      fields: {},
      result: facts.directoryReport,
    }),
    verb('directorySync', {
      help: 'Reads the members of directory groups now',
      role: 'operator',
      fields: {},
      result: facts.directoryReport,
    }),
    verb('directoryConfirm', {
      help: 'Syncs the directory and confirms that some groups were deleted or lost most of their members',
      role: 'admin',
      fields: {
        groups: z.array(nameSchema).min(1).max(policyLimits.directoryGroupsMax).describe('groups of the policy'),
      },
      result: facts.directoryReport,
    }),
    verb('remove', {
      help: 'Releases all seats held by a client that is no longer running',
      role: 'operator',
      fields: {
        holder: z
          .union([
            z.strictObject({ session: id128Schema }),
            z.strictObject({ user: nameSchema, host: nameSchema.optional() }),
            z.strictObject({ host: nameSchema }),
          ])
          .describe('`session`, or `user` and `host`, or one of the two'),
        reason,
        dryRun: dryRun(),
      },
      result: facts.ended,
    }),
    verb('explain', {
      help: "The result that a new client's checkout would get now",
      role: 'viewer',
      fields: {
        ...checkoutItem,
        more: moreItems.optional(),
        user: nameSchema,
        host: nameSchema,
        project: nameSchema.optional(),
        product: nameSchema.optional(),
        address: nameSchema.optional().describe("the client's address"),
        via,
      },
      result: () =>
        z.discriminatedUnion('granted', [
          z.object({
            granted: z.literal(true),
            ...facts.foreseen().shape,
            more: z.array(facts.foreseen()).optional(),
            ...facts.location(),
            lines: facts.lines().optional(),
          }),
          z.object({
            granted: z.literal(false),
            ...denialSchema.shape,
            ...facts.location(),
            lines: facts.lines().optional(),
          }),
        ]),
    }),
    verb('return', {
      help: 'Returns a borrow on behalf of its client, which is not notified and may use the seats until the borrow expires',
      role: 'operator',
      fields: {
        borrow: nameSchema.describe('the id shown in reports, such as `b12`'),
        dryRun: dryRun(),
      },
      result: () =>
        z.object({
          borrow: z.string(),
          ...facts.holder(),
          feature: z.string(),
          count: z.int(),
          until: facts.instant(),
        }),
    }),
    verb('names', {
      help: 'Lists the owners of named-user seats, 1000 at a time; requires protocol version 3',
      role: 'viewer',
      fields: { feature: nameSchema.optional(), offset: z.int().min(0).optional().describe('seats to skip') },
      result: () =>
        z.object({
          seats: z.array(
            z.object({ ...facts.pool(), user: z.string(), since: facts.instant(), isFree: z.literal(true).optional() }),
          ),
          cut: z.boolean().describe('true if more seats follow'),
          total: z.int().optional().describe('the number of seats on all pages, if there are several'),
        }),
    }),
    verb('name', {
      help: 'Frees a named-user seat, assigns one, or both; requires protocol version 3',
      role: 'operator',
      fields: {
        feature: nameSchema,
        version: nameSchema.optional().describe('the feature version, if several versions have named users'),
        free: nameSchema.optional().describe('the user who loses a seat'),
        user: nameSchema.optional().describe('the user who gets a seat'),
        dryRun: dryRun(),
      },
      result: () =>
        z.object({
          feature: z.string(),
          version: z.string().optional(),
          free: z.string().optional(),
          user: z.string().optional(),
          changesLeft: z.number(),
          changed: z.boolean().optional().describe('false if the seats were already assigned this way'),
        }),
    }),
    verb('admins', {
      help: 'All administrators, and who is signed in',
      role: 'viewer',
      fields: {},
      result: () =>
        z.object({
          administrators: z.array(
            z.object({
              name: z.string(),
              role: z.enum(adminRoles),
              key: z.string(),
              since: facts.instant().optional().describe('when the expiry was set'),
              until: facts.instant().optional(),
              hasEnded: z.boolean().optional(),
            }),
          ),
          signIns: z.array(signedIn().extend({ subject: z.string() })).optional(),
        }),
    }),
    verb('adminAdd', {
      help: 'Grants a role to an administrator, replacing any earlier role',
      role: 'admin',
      fields: {
        name: z
          .string()
          .regex(adminNamePattern, 'expected up to 64 letters and digits, with ".", "_", "-" or "@" between them')
          .describe('letters, digits, and `.`, `_`, `-`, `@` between them'),
        key: publicKey().describe('the public key derived from the administrator secret'),
        role: z.enum(adminRoles).describe('`viewer`, `helpdesk`, `operator` or `admin`'),
        forMs: z
          .int()
          .min(1)
          .max(protocolLimits.rightMsMax)
          .optional()
          .describe('how long the role is valid; by default it never expires'),
        dryRun: dryRun(),
      },
      result: () => z.object({ name: z.string(), role: z.enum(adminRoles), until: facts.instant().optional() }),
    }),
    verb('adminRemove', {
      help: "Revokes an administrator's role, and ends all sign-ins under that name",
      role: 'admin',
      fields: { name: nameSchema, dryRun: dryRun() },
      result: () => z.object({ name: z.string() }),
    }),
    verb('adminSignOut', {
      help: 'Signs a person out of all sessions',
      role: 'admin',
      fields: { name: nameSchema, dryRun: dryRun() },
      result: () => z.object({ name: z.string() }),
    }),
    verb('signOut', {
      help: "Ends the caller's sign-in",
      role: 'viewer',
      fields: {},
      result: () => z.object({}),
    }),
    ...userVerbs(),
    verb('acknowledge', {
      help: 'Acknowledges a notice for all administrators until the notice changes',
      role: 'operator',
      fields: {
        notice: z
          .string()
          .min(1)
          .max(ledgerLimits.noticeIdCharsMax)
          .describe('the id of the notice, or its code if no other notice has that code'),
        undo: z.boolean().optional().describe('withdraws the acknowledgement'),
        note: z.string().max(ledgerLimits.noteCharsMax).optional().describe('why no action is being taken'),
        dryRun: dryRun(),
      },
      result: () => z.object({ id: z.string(), acknowledged: z.boolean() }),
    }),
    verb('alertsTest', {
      help: 'Sends a test alert from every server',
      role: 'operator',
      fields: {},
      result: () =>
        z.object({
          tests: z.array(z.object({ server: z.string(), to: z.string().nullable(), error: z.string().nullable() })),
          failed: z.int().describe('the number of failed tests'),
        }),
    }),
    verb('backup', {
      help: 'One chunk of a ledger snapshot; at most two backups can run concurrently',
      role: 'operator',
      fields: {
        next: id128Schema
          .optional()
          .describe('`next` from the previous response, valid for 30 s; omit it to start a new backup'),
        ledgerVersionMax: z
          .int()
          .min(1)
          .optional()
          .describe('the newest ledger version that the reader supports; the request fails if a newer one is active'),
      },
      result: () =>
        z.object({
          head: facts.backupHead().optional().describe('in the first part'),
          chunks: facts.texts().describe('in base64'),
          next: z.string().nullable().describe('null at the end'),
        }),
    }),
    verb('usageSign', {
      help: 'Signs all existing usage records so that they can be exported',
      role: 'viewer',
      fields: {},
      result: () => z.object({ records: z.int().describe('the number of the last record, which is the signature') }),
    }),
    verb('rollbackAccept', {
      help: 'Records a recovery after all servers were restored to older copies',
      role: 'admin',
      fields: {},
      result: () => z.object({ holdMs: z.number().describe('the time until checkouts open') }),
    }),
    verb('otherGone', {
      help: 'Confirms that the instance to which these servers yield is gone, and records a recovery',
      role: 'admin',
      fields: {},
      result: () => z.object({ holdMs: z.number().describe('the time until the last feature opens') }),
    }),
    verb('time', {
      help: "License time and the servers' clocks",
      role: 'viewer',
      fields: {},
      result: () =>
        z.object({
          licenseTime: facts.instant(),
          agreed: facts.instant(),
          here: facts.instant(),
          pendingLeapMs: z.number().nullable(),
          needsAccept: z.boolean().optional().describe('the pending step is followed only after `timeAccept`'),
          behindMs: z.number().nullable().optional().describe('how far the clocks are behind license time'),
          clocks: z.array(z.object({ server: z.string(), offsetMs: z.number(), alarm: z.boolean() })),
        }),
    }),
    verb('timeAccept', {
      help: 'Advances license time to the time that the servers agree on',
      role: 'operator',
      fields: {},
      result: () => z.object({ licenseTime: facts.instant(), leapMs: z.number().nullable() }),
    }),
    verb('timeReset', {
      help: 'Sets license time back to the time that the servers agree on',
      role: 'admin',
      fields: {
        dryRun: z.boolean().optional().describe('only describes the reset'),
        yes: z.boolean().optional().describe('confirms the reset, which is an incident in the next statement'),
      },
      result: () =>
        z.object({
          changed: z.boolean().describe('false if license time is not ahead of the clocks'),
          previous: facts.instant(),
          licenseTime: facts.instant(),
          borrows: z.int().describe('the number of ended borrows that count again'),
          consequences: facts.texts(),
        }),
    }),
  ]),
);

/** The verb `usage`, which every server answers itself instead of forwarding it. */
const usageSchema = /* @__PURE__ */ ifUsed(() =>
  verb('usage', {
    help: 'Lines of the usage record, in pages of about 256 KiB',
    role: 'viewer',
    fields: {
      from: z.int().min(1).optional().describe("the first record's number, by default 1"),
    },
    result: () =>
      z.object({
        first: z.int().describe('the number of the first existing record'),
        records: z.int().describe('the number of the last record'),
        lines: facts.texts(),
      }),
  }),
);

/** All verbs but the queries. */
export const declaredVerbs = /* @__PURE__ */ ifUsed(
  () =>
    [
      ...controlRequestSchema.options,
      ...recoveryRequestSchema.options,
      ...signInRequestSchema.options,
      usageSchema,
    ] as const,
);

/** A request for an administrative verb. */
export const adminRequestSchema = /* @__PURE__ */ ifUsed(() =>
  z.discriminatedUnion('verb', [...declaredVerbs, ...querySchema.options]),
);

export type ControlRequest = z.infer<typeof controlRequestSchema>;

const roles = /* @__PURE__ */ ifUsed(
  () =>
    new Map(
      adminRequestSchema.options.map((schema) => [
        schema.shape.verb.value,
        schema.meta()?.['role'] as Declaration<never, never>['role'],
      ]),
    ),
);

/** The lowest of `viewer`, `operator` and `admin` that may send a verb. `maySend` decides for any role. */
export const roleFor = (verb: z.infer<typeof adminRequestSchema>['verb']): Exclude<AdminRole, 'helpdesk'> =>
  roles.get(verb) ?? 'admin';
