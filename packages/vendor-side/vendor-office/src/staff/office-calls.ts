import { sha256Hex } from '@lic/core';
import { LicError } from '@lic/interfaces';
import { decodeAnyText } from '@lic/text/internal';
import * as z from 'zod';
import { useGeneration } from '../hosting/generations.ts';
import { formatHostingSecret } from '../hosting-protocol/hosting-secret.ts';
import { dateOf, dayOf } from '../input/calendar.ts';
import { type Catalog, parseCatalog } from '../input/catalog.ts';
import { Secret } from '../lifecycle/secret.ts';
import { hostingIn } from '../sales/hosted-sale.ts';
import { Shop } from '../shop/shop.ts';
import { catalogName } from '../store/documents.ts';
import type { OfficeStore } from '../store/office-store.ts';
import { changeSchema, lastChanges, logChange } from './change-log.ts';
import { type CallContext, call, fieldsBytesMax, nothingSchema } from './declare-call.ts';
import { roles } from './roles.ts';
import { memberNameSchema, memberSchema, Staff } from './staff.ts';

/** The largest catalog that a call can replace, in bytes. */
export const catalogBytesMax = 4 * 1024 * 1024;

const tokenDays = { usual: 90, max: 3_660 };

/** The calls for the catalog, the shop's token, the hosting secret and the staff. */
export const officeCalls = {
  catalog: call({
    summary: "Read the catalog's YAML text",
    role: 'viewer',
    input: z.strictObject({}),
    answer: z.object({
      text: z.string(),
      products: z.array(z.string()).describe('Empty if the catalog is invalid.'),
      hasHosting: z.boolean().optional().describe('Present if the office can sell hosted seats.'),
    }),
    async run(_, { office }) {
      const text = await catalogText(office.store);
      const catalog = await office.catalog().catch(() => undefined);
      const products = Object.keys(catalog?.products ?? {});
      return { text, products, ...(catalog?.hosting !== undefined && { hasHosting: true }) };
    },
  }),
  replaceCatalog: call({
    summary: 'Validate and replace the catalog',
    role: 'admin',
    isChange: true,
    input: z.strictObject({
      text: z.string(),
      source: z.string().default('text').describe('The name that error messages use for the submitted catalog.'),
      base: z
        .string()
        .optional()
        .describe(
          'The text of the catalog before it was edited. The catalog is replaced only if it still matches this text.',
        ),
    }),
    // As a string in JSON, each of the two texts may take twice its size.
    bodyBytesMax: 4 * catalogBytesMax + fieldsBytesMax,
    answer: nothingSchema,
    run({ text, source, base }, context) {
      const { store } = context.office;
      parseCatalog(text, source);
      return store.exclusively(async () => {
        // It may have a colleague's edit, and no other copy: a database has no git. An undecodable one is replaced too.
        const replacedCatalog = await catalogText(store).catch(() => undefined);
        if (base !== undefined && linesOf(base) !== linesOf(await catalogText(store)))
          throw new LicError(
            'OFFICE_CHANGED',
            'The catalog has changed since you loaded it. Your changes were not saved.',
          );
        await store.write(catalogName, text);
        const summary = `replaced the catalog; its SHA-256 is ${sha256Hex(text)}`;
        await logChange(store, { by: context.clerk.name, text: summary, replacedCatalog });
        return {};
      });
    },
  }),
  shopToken: call({
    summary: "Generate the shop's token, which replaces the previous one",
    role: 'admin',
    isChange: true,
    input: z.strictObject({
      mayReduce: z
        .boolean()
        .optional()
        .describe('Whether subscription reductions, terminations and refunds are applied without staff review.'),
    }),
    answer: z.object({ token: z.string(), warnings: z.array(z.string()) }),
    run: ({ mayReduce = false }, context) =>
      logged(context, `replaced the shop's token${mayReduce ? ' with one that may reduce' : ''}`, async () => ({
        token: await new Shop(context.office).newToken({ mayReduce }),
        // An invalid catalog must not prevent the replacement of a stolen token.
        warnings: await context.office.catalog().then(graceWarnings, () => []),
      })),
  }),
  hostingSecret: call({
    summary: 'Get the hosting secret for the generation specified in the catalog',
    role: 'admin',
    isChange: true,
    input: z.strictObject({}),
    answer: z.object({ secret: z.string().describe('The contents of the secret file.'), generation: z.int() }),
    async run(_, context) {
      const { generation } = hostingIn(await context.office.catalog());
      const secret = formatHostingSecret((await Secret.load(context.office)).hostingSecret(generation));
      return logged(context, `read the hosting secret of generation ${generation}`, async () => {
        await useGeneration(context.office.store, generation);
        return { secret, generation };
      });
    },
  }),
  staff: call({
    summary: 'List the staff',
    role: 'admin',
    input: z.strictObject({}),
    answer: z.object({ staff: z.array(memberSchema) }),
    run: async (_, { office }) => ({ staff: await new Staff(office.store).list() }),
  }),
  addStaff: call({
    summary: "Generate a staff member's token, replacing any previous one",
    role: 'admin',
    isChange: true,
    input: z.strictObject({
      name: memberNameSchema,
      role: z.enum(roles),
      expires: z
        .union([z.int().min(1).max(tokenDays.max), z.iso.date()], `expected 1 to ${tokenDays.max} days, or a date`)
        .default(tokenDays.usual)
        .describe("The token's expiry date, or the number of days until it expires."),
    }),
    answer: memberSchema.omit({ state: true }).extend({ token: z.string() }),
    run({ name, role, expires }, context) {
      const { store } = context.office;
      const today = dayOf(store.now());
      const days = typeof expires === 'number' ? expires : dayOf(expires) - today;
      if (days < 0 || days > tokenDays.max)
        throw new LicError('INVALID_ARGUMENT', `A token's expiry date must be within the next ${tokenDays.max} days.`);
      const member = { name, role, expires: dateOf(today + days) };
      return logged(context, `added ${name} as ${role} until ${member.expires}`, async () => ({
        ...member,
        token: await new Staff(store).add(member),
      }));
    },
  }),
  removeStaff: call({
    summary: 'Remove a staff member and invalidate their token immediately',
    role: 'admin',
    isChange: true,
    input: z.strictObject({ name: memberNameSchema }),
    answer: nothingSchema,
    run: ({ name }, context) =>
      logged(context, `removed ${name}`, () => new Staff(context.office.store).remove(name).then(() => ({}))),
  }),
  changes: call({
    summary: "List recent changes that are not part of any customer's history",
    role: 'admin',
    input: z.strictObject({ last: z.int().min(1).default(100) }),
    answer: z.object({ changes: z.array(changeSchema) }),
    run: async ({ last }, { office }) => ({ changes: await lastChanges(office.store, last) }),
  }),
};

/** A shop's renewal arrives when the old period ends, and servers then pull only once an hour. */
function graceWarnings({ products }: Catalog): string[] {
  const names = Object.entries(products).flatMap(([name, { features }]) =>
    features.every(({ graceDays = 0 }) => graceDays > 0) ? [] : name,
  );
  if (names.length === 0) return [];
  return [
    `These products have features without a grace period: ${names.join(', ')}. After the last paid day, a subscriber can't use those features until the subscriber's servers download the renewal. Set graceDays for those features in the catalog, for example to 7.`,
  ];
}

/** Makes a change under the office's lock, and records who has made it. */
function logged<Result>({ office, clerk }: CallContext, text: string, work: () => Promise<Result>): Promise<Result> {
  return office.store.exclusively(async () => {
    const result = await work();
    await logChange(office.store, { by: clerk.name, text });
    return result;
  });
}

/** Reads the catalog without parsing it, so that an invalid one can be corrected. */
async function catalogText(store: OfficeStore): Promise<string> {
  const { text } = await decodeAnyText((await store.read(catalogName)) ?? Buffer.alloc(0), 'The catalog');
  return text;
}

/** A form and a shell on Windows change the line ends. */
function linesOf(text: string): string {
  return text.replaceAll('\r\n', '\n').trimEnd();
}
