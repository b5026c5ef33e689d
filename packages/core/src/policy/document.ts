import type { PriceList } from './prices.ts';

/**
 * The properties by which a rule can identify its subject. User, host, display, project and product are what the client
 * says. The server sees the address itself.
 */
export const selectorKinds = [
  'user',
  'group',
  'host',
  'hostGroup',
  'display',
  'address',
  'project',
  'product',
] as const;
export type SelectorKind = (typeof selectorKinds)[number];

/** Kinds of rules that apply to a subject, such as a user or a group. */
export const subjectRuleKinds = [
  'exclude',
  'include',
  'max',
  'reserve',
  'priority',
  'excludeBorrow',
  'includeBorrow',
] as const;
export type SubjectRuleKind = (typeof subjectRuleKinds)[number];
/** Kinds of rules that apply to everyone who uses the feature. */
export const settingKinds = ['idle', 'linger', 'overdraft', 'borrow'] as const;
export type SettingKind = (typeof settingKinds)[number];

/** A rule of a policy. */
export interface PolicyRule {
  /** The rule's line in the file, from 1. */
  readonly line: number;
  /** The name of a feature; `*` stands for every feature. */
  readonly feature: string;
  readonly kind: SubjectRuleKind | SettingKind;
  /** How `name` identifies the subject. Settings have neither. */
  readonly by?: SelectorKind;
  readonly name?: string;
  /** `max`, `reserve`: seats. `overdraft`: seats above the licensed count. `priority`: the level. */
  readonly count?: number;
  /** `idle`, `linger`: the duration. */
  readonly ms?: number;
  readonly borrow?: BorrowRule;
}

/** The limits of a `borrow` rule. If one is absent, only the license limits it. */
export interface BorrowRule {
  readonly longestMs?: number;
  /** The maximum number of seats of the feature that may be borrowed at one time. */
  readonly countMax?: number;
  /** Free seats that must be left when seats are borrowed. */
  readonly keep?: number;
}

/** A parsed policy, the same on all servers. Each rule has its line in the file. */
export interface PolicyDocument {
  readonly groups: Readonly<Record<string, readonly string[]>>;
  readonly hostGroups: Readonly<Record<string, readonly string[]>>;
  /** The name of the directory group for each group that takes members from one. The ledger stores those members. */
  readonly directoryGroups?: Readonly<Record<string, string>>;
  readonly rules: readonly PolicyRule[];
  /** Case is ignored in the names of users and hosts, in rules and in groups. */
  readonly ignoreCase?: true;
  /**
   * Case is ignored in the names of users, as it is by default from ledger version 16 on. The active policy has this if
   * its text does not set `ignoreCase`; the log never has it.
   */
  readonly ignoreUserCase?: true;
  /** `*` and `?` are wildcards in the names of users and hosts, in rules and in groups. */
  readonly patterns?: true;
  /** The site's own domains: for these, `DOMAIN\ann` and `ann@DOMAIN` are the user `ann`. */
  readonly domains?: readonly string[];
  /** The prices for reports. No rule depends on them. */
  readonly prices?: PriceList;
}

/** The requester of seats, by the properties that rules can match; '' if unknown. */
export interface RequesterAttributes {
  readonly user: string;
  readonly host: string;
  readonly project: string;
  readonly product: string;
  readonly display: string;
  readonly address: string;
  /** The account of the service that asks for `user`. Only `exclude` and `max` rules that name it apply to it. */
  readonly via?: string | undefined;
}

/** A rule as it is shown in denials and reports. */
export interface RuleView {
  readonly line: number;
  readonly text: string;
}

/** Limits of a policy. */
export const policyLimits = {
  /** The maximum length of the file. 50 000 e-mail addresses and 10 000 rules have about 3 million characters. */
  charsMax: 5_000_000,
  rulesMax: 20_000,
  groupsMax: 10_000,
  /** The maximum number of members of all groups together. */
  membersMax: 100_000,
  nameCharsMax: 128,
  /** The maximum number of distinct patterns. A checkout may have to try each of them. */
  patternsMax: 1000,
  domainsMax: 32,
  /** The maximum number of groups that name a directory group. */
  directoryGroupsMax: 1000,
  /** The maximum length of a directory group's name, which may be a distinguished name. */
  directoryNameCharsMax: 512,
  /** The highest number of seats, and the highest priority level. */
  countMax: 1_000_000,
  /** The highest price. */
  amountMax: 1_000_000_000,
  /** The longest duration in a rule: 366 days. */
  msMax: 366 * 86_400_000,
} as const;

/** Whether user names that differ only in case are equal. */
export function ignoresUserCase({ ignoreCase, ignoreUserCase }: PolicyDocument): boolean {
  return ignoreCase === true || ignoreUserCase === true;
}

/** Whether rules of this kind say who may borrow. */
export function isBorrowerKind(kind: PolicyRule['kind']): boolean {
  return kind === 'includeBorrow' || kind === 'excludeBorrow';
}

/** Formats a rule for messages: `compare: max group design 2`. */
export function ruleText({ feature, kind, by, name, count, ms, borrow }: PolicyRule): string {
  const whom = by === undefined ? '' : ` ${by} ${name}`;
  const much = count === undefined ? '' : ` ${count}`;
  const long = ms === undefined ? '' : ` ${ms / 1000}s`;
  const limits = borrow === undefined ? '' : ` ${JSON.stringify(borrow)}`;
  return `${feature}: ${kind}${whom}${much}${long}${limits}`;
}

export function viewRule(rule: PolicyRule): RuleView {
  return { line: rule.line, text: ruleText(rule) };
}
