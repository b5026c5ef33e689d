// The shape of a policy file, for editors. The parser in parse-policy.ts has the last word, since it needs the line and
// the spelling of each value. A test of the published JSON Schema gives both the same documents.

import * as z from 'zod';
import { policyLimits, type SelectorKind, type SettingKind, type SubjectRuleKind } from './document.ts';

/** A name that looks like a number needs no quotes. */
const nameOf = (charsMax: number) => z.union([z.string().min(1).max(charsMax), z.number()]);

/** The schema of a policy file. It is a function, so that only its users spend time on building it. */
export function policyFileSchema(): z.ZodType {
  const members = z.array(nameOf(policyLimits.nameCharsMax)).meta({ uniqueItems: true }).nullable();
  const directoryGroup = z.strictObject({
    directory: nameOf(policyLimits.directoryNameCharsMax).describe(
      'The name or distinguished name of a group in LDAP or Active Directory.',
    ),
    members: members.optional().describe('Further members, who are not in the directory group.'),
  });
  return z.strictObject({
    policy: z.literal([1, '1']).describe('The version of the file format.'),
    ignoreCase: z
      .boolean()
      .optional()
      .describe(
        '`true` ignores case in user and host names, and `false` in neither. By default, only user names ignore case.',
      ),
    patterns: z.boolean().optional().describe('Whether `*` and `?` are wildcards in user and host names.'),
    domains: z
      .array(nameOf(policyLimits.nameCharsMax))
      .max(policyLimits.domainsMax)
      .optional()
      .describe("The site's own domains. For these, `DOMAIN\\ann` and `ann@DOMAIN` are the user `ann`."),
    groups: z
      .record(z.string(), z.union([members, directoryGroup]))
      .optional()
      .describe('Groups of users, by name. Each is a list of members, or refers to a directory group.'),
    hostGroups: z.record(z.string(), members).optional().describe('Groups of hosts, by name.'),
    features: z
      .record(z.string(), featureRules())
      .optional()
      .describe('The rules of each feature. `"*"` matches every feature.'),
    prices: prices().optional().describe('Prices for cost reports. No rule depends on them.'),
  });
}

function countFrom(least: number): z.ZodType {
  return z.union([z.int().min(least).max(policyLimits.countMax), z.string().regex(/^\d{1,9}$/, 'expected digits')]);
}

const subjects: Readonly<Record<SelectorKind, string>> = {
  user: 'A user name. `"*"` means each user individually.',
  group: 'A name from `groups`.',
  host: 'A host name. `"*"` means each host individually.',
  hostGroup: 'A name from `hostGroups`.',
  display: "The client's display.",
  address: 'An IP address, or a CIDR range such as 10.1.0.0/16.',
  project: 'The project that the client names.',
  product: 'The product that the client names.',
};

/** A list of rules, each with exactly one subject and with these further keys. */
function rulesWith(amount: Readonly<Record<string, z.ZodType>> = {}): z.ZodType {
  const name = nameOf(policyLimits.nameCharsMax);
  const selectors = Object.entries(subjects).map(
    ([kind, meaning]) => [kind, name.optional().describe(meaning)] as const,
  );
  const keys = Object.keys(amount).length + 1;
  const rule = z.strictObject({ ...Object.fromEntries(selectors), ...amount });
  return z.array(rule.meta({ minProperties: keys, maxProperties: keys })).min(1);
}

function featureRules(): z.ZodType {
  const duration = z.string().regex(/^0*[1-9]\d*[smhd]$/, 'expected a duration such as 30m');
  const count = countFrom(1).describe('The number of seats.');
  const rules: Record<SubjectRuleKind | SettingKind, z.ZodType> = {
    exclude: rulesWith().describe('Who must not use the feature.'),
    include: rulesWith().describe('Who may use the feature. Everyone else is denied.'),
    max: rulesWith({ count }).describe('The most seats that a subject may hold.'),
    reserve: rulesWith({ count }).describe('Seats that are kept for a subject.'),
    priority: rulesWith({ level: countFrom(1).describe('A higher level is served first.') }).describe(
      'Who is served first from the queue.',
    ),
    excludeBorrow: rulesWith().describe('Who must not borrow seats.'),
    includeBorrow: rulesWith().describe('Who may borrow seats. Everyone else is denied.'),
    idle: duration.describe('How long a seat may be idle before it is reclaimed, such as `30m`.'),
    linger: duration.describe('How long a seat stays taken after its checkin, such as `10m`.'),
    overdraft: countFrom(0).describe("The most seats of the license's overdraft that may be used."),
    borrow: z
      .strictObject({
        longest: duration.describe('The longest duration of a borrow, such as `7d`.'),
        countMax: countFrom(0).describe('The most seats that may be borrowed at one time.'),
        keep: countFrom(0).describe('Free seats that must be left when seats are borrowed.'),
      })
      .partial()
      .describe('Limits for borrowed seats, in addition to those of the license.'),
  };
  return z.strictObject(rules).partial().meta({ minProperties: 1 });
}

function prices(): z.ZodType {
  const amount = z.number().min(0).max(policyLimits.amountMax).optional();
  const amounts = {
    perYear: amount.describe('The price of one seat for a year.'),
    perMonth: amount.describe('The price of one seat for a month.'),
    perUnit: amount.describe('The price of one metered unit.'),
  };
  const price = z
    .strictObject({ ...amounts, from: z.iso.date().optional().describe('The day from which the price applies.') })
    .meta({ oneOf: Object.keys(amounts).map((key) => ({ required: [key] })) });
  return z.strictObject({
    currency: z
      .string()
      .regex(/^[A-Z]{3}$/, 'expected a currency code such as EUR')
      .describe('A three-letter currency code, such as `EUR`.'),
    features: z.record(z.string(), price).describe('The price of each feature, or of one version, such as `cad 12.0`.'),
  });
}
