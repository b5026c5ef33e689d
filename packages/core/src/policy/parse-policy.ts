import { isLicError, LicError } from '@lic/interfaces';
import { doubtAboutNumber } from '@lic/runtime/internal/input';
import { isAlias, isMap, isPair, isScalar, isSeq, LineCounter, type Node, parseDocument, type YAMLMap } from 'yaml';
import { versionPattern } from '../license/license.ts';
import { commaInNumber } from '../yaml/comma-in-number.ts';
import { duplicateKeys } from '../yaml/duplicate-keys.ts';
import { yamlErrorText, yamlPlaceText } from '../yaml/yaml-error-text.ts';
import { readRange } from './addresses.ts';
import { isDirectoryName, isDomains, isPolicyName } from './check-document.ts';
import {
  type BorrowRule,
  type PolicyDocument,
  type PolicyRule,
  policyLimits,
  type SelectorKind,
  type SubjectRuleKind,
  selectorKinds,
  settingKinds,
  subjectRuleKinds,
} from './document.ts';
import { policyCauseText } from './issue-causes.ts';
import { listedIssues, type PolicyIssue } from './issues.ts';
import { nameWarnings, type WrittenName } from './name-warnings.ts';
import { patternCount } from './patterns.ts';
import type { Price, PriceList } from './prices.ts';

/**
 * Parses a policy file.
 *
 * @throws `POLICY_INVALID`. `details.issues` has up to 1 000 errors that can be found in one pass, each with its line
 * and what was expected.
 */
export function parsePolicy(text: string): PolicyDocument {
  const reader = new PolicyReader(text);
  const document = reader.read();
  if (reader.issues.length > 0) throw invalidPolicy(reader.issues);
  return document;
}

/** Like {@link parsePolicy}, with warnings about what is valid, but can hardly be meant. */
export function reviewPolicy(text: string): {
  readonly document: PolicyDocument;
  readonly warnings: readonly PolicyIssue[];
  /** The line of each name under `features`. */
  readonly featureLines: ReadonlyMap<string, number>;
  /** The line of each group that names a directory group. Absent if there is none. */
  readonly directoryLines?: ReadonlyMap<string, number>;
} {
  const reader = new PolicyReader(text);
  const document = reader.read();
  if (reader.issues.length > 0) throw invalidPolicy(reader.issues);
  const warnings = [...reader.numberWarnings, ...nameWarnings(reader.names, document)];
  warnings.sort((a, b) => a.line - b.line);
  const { featureLines, directoryLines } = reader;
  return { document, warnings, featureLines, ...(document.directoryGroups && { directoryLines }) };
}

/** Creates the error for a policy that is refused. */
export function invalidPolicy(issues: readonly PolicyIssue[]): LicError {
  const sorted = listedIssues([...issues].sort((a, b) => a.line - b.line));
  const shown = sorted.map(({ line, message }) => `line ${line}: ${message}`);
  return new LicError('POLICY_INVALID', `The policy is invalid. ${shown.join(' ')}`, { details: { issues: sorted } });
}

/** Whether an error says that a policy is refused. */
export function isPolicyInvalid(error: unknown): error is LicError {
  return isLicError(error, 'POLICY_INVALID');
}

const unitMs: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

const priceKeys = new Map<string, Price['per']>([
  ['perYear', 'year'],
  ['perMonth', 'month'],
  ['perUnit', 'unit'],
]);

const numberWarningsMax = 100;

const validName = `a name of 1 to ${policyLimits.nameCharsMax} characters`;

/** The value of a scalar node. A number is returned as it was written, so that the name 007 does not become 7. */
function textOf(node: Node | null): unknown {
  if (!isScalar(node)) return undefined;
  return typeof node.value === 'number' ? (node.source ?? String(node.value)) : node.value;
}

function parseYaml(text: string, lineCounter: LineCounter) {
  try {
    // A pretty error costs as much as its line is long, and one line can have thousands of errors.
    return parseDocument(text, { lineCounter, uniqueKeys: false, prettyErrors: false });
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw invalidPolicy([{ line: 1, message: 'invalid YAML: its lists or maps are nested too deeply.' }]);
  }
}

class PolicyReader {
  readonly issues: PolicyIssue[] = [];
  readonly names: WrittenName[] = [];
  /**
   * Warnings about ambiguous numbers. They are not errors, because stored policies are parsed again and must keep their
   * meaning.
   */
  readonly numberWarnings: PolicyIssue[] = [];
  readonly featureLines = new Map<string, number>();
  readonly directoryLines = new Map<string, number>();
  readonly #lines = new LineCounter();
  readonly #text: string;
  readonly #rules: PolicyRule[] = [];
  readonly #directoryGroups = new Map<string, string>();

  constructor(text: string) {
    this.#text = text;
  }

  read(): PolicyDocument {
    const empty = { groups: {}, hostGroups: {}, rules: [] };
    if (this.#text.length > policyLimits.charsMax) {
      const values = { chars: this.#text.length, charsMax: policyLimits.charsMax };
      const cause = { code: 'POLICY_TOO_LONG', values } as const;
      this.issues.push({ line: 1, message: policyCauseText(cause), cause });
      return empty;
    }
    const contents = this.#contents();
    if (this.issues.length > 0) return empty;
    if (!isMap(contents)) {
      this.#fail(1, 'a policy begins with "policy: 1".');
      return empty;
    }
    let groups: PolicyDocument['groups'] = {};
    let hostGroups: PolicyDocument['hostGroups'] = {};
    let isVersioned = false;
    let ignoresCase = false;
    let hasPatterns = false;
    let domains: readonly string[] = [];
    let prices: PriceList | undefined;
    for (const [key, value, line] of this.#pairs(contents)) {
      if (key === 'policy') isVersioned = isScalar(value) && String(value.value) === '1';
      else if (key === 'groups') groups = this.#groups(key, value, line);
      else if (key === 'hostGroups') hostGroups = this.#groups(key, value, line);
      else if (key === 'ignoreCase') ignoresCase = this.#isTrue(value, line);
      else if (key === 'patterns') hasPatterns = this.#isTrue(value, line);
      else if (key === 'domains') domains = this.#domains(value, line);
      else if (key === 'features') this.#features(value, line);
      else if (key === 'prices') prices = this.#prices(value, line);
      else
        this.#fail(
          line,
          `unknown key "${key}". Valid keys are policy, ignoreCase, patterns, domains, groups, hostGroups, features and prices.`,
        );
    }
    if (!isVersioned) this.#fail(1, 'the format version is missing. Add "policy: 1" at the top.');
    if (this.#rules.length > policyLimits.rulesMax)
      this.#fail(this.#rules[policyLimits.rulesMax]!.line, `more than ${policyLimits.rulesMax} rules.`);
    const document: PolicyDocument = {
      groups,
      hostGroups,
      ...(this.#directoryGroups.size > 0 && { directoryGroups: Object.fromEntries(this.#directoryGroups) }),
      rules: this.#rules,
      ...(ignoresCase ? { ignoreCase: true } : {}),
      ...(hasPatterns ? { patterns: true } : {}),
      ...(domains.length > 0 && { domains }),
      ...(prices && { prices }),
    };
    if (patternCount(document) > policyLimits.patternsMax)
      this.#fail(1, `more than ${policyLimits.patternsMax} different patterns.`);
    return document;
  }

  #contents(): Node | null {
    const { contents, errors } = parseYaml(this.#text, this.#lines);
    const fail = (offset: number, what: string): void => {
      const { line, col } = this.#lines.linePos(offset);
      this.#fail(line, `invalid YAML: ${what} ${yamlPlaceText(this.#text, offset, col)}`);
    };
    for (const error of errors) fail(error.pos[0], yamlErrorText(error));
    for (const { range } of duplicateKeys(contents)) fail(range?.[0] ?? 0, 'Map keys must be unique.');
    return contents;
  }

  #domains(node: Node | null, line: number): readonly string[] {
    const names = isSeq<Node>(node) && node.items.flatMap((item) => this.#name(item, line, { of: 'domain' }) ?? []);
    if (isDomains(names)) return names;
    this.#fail(
      line,
      `expected a list of up to ${policyLimits.domainsMax} domains, for example "domains: [EXAMPLE, example.com]".`,
    );
    return [];
  }

  #isTrue(node: Node | null, line: number): boolean {
    const value = isScalar(node) ? node.value : undefined;
    if (typeof value !== 'boolean') this.#fail(line, 'expected true or false.');
    return value === true;
  }

  #groups(key: 'groups' | 'hostGroups', node: Node | null, line: number): PolicyDocument['groups'] {
    if (!isMap(node)) {
      this.#fail(line, 'expected a map of group names to lists of members.');
      return {};
    }
    const groups = this.#pairs(node).map(([name, value, at]) => {
      const members = key === 'groups' && isMap(value) ? this.#directoryGroup(name, value, at) : value;
      return [name, this.#members({ of: key === 'groups' ? 'user' : 'host', group: name }, members, at)] as const;
    });
    if (key === 'groups' && this.#directoryGroups.size > policyLimits.directoryGroupsMax)
      this.#fail(line, `more than ${policyLimits.directoryGroupsMax} groups from the directory.`);
    if (groups.length > policyLimits.groupsMax) this.#fail(line, `more than ${policyLimits.groupsMax} groups.`);
    if (groups.reduce((sum, [, members]) => sum + members.length, 0) > policyLimits.membersMax)
      this.#fail(line, `more than ${policyLimits.membersMax} members of groups.`);
    return Object.fromEntries(groups);
  }

  /** Notes the directory group that a group names, and returns the list of its further members. */
  #directoryGroup(group: string, map: YAMLMap, line: number): Node | null {
    let members: Node | null = null;
    let directory: unknown;
    let isCut = false;
    for (const [key, value, at] of this.#pairs(map)) {
      if (key === 'directory') directory = textOf(value);
      else if (key === 'members') members = value;
      else if (key.includes('=')) isCut = true;
      else this.#fail(at, `unknown key "${key}" in a group. Valid keys are directory and members.`);
    }
    if (isCut) this.#fail(line, 'put the distinguished name in quotes, because YAML splits it at the first comma.');
    this.directoryLines.set(group, line);
    if (isDirectoryName(directory)) this.#directoryGroups.set(group, directory);
    else this.#fail(line, `expected the name of one directory group, for example "${group}: { directory: Design }".`);
    return members;
  }

  #members({ of, group }: { of: string; group: string }, node: Node | null, line: number): readonly string[] {
    if (!isPolicyName(group)) this.#fail(line, `expected ${validName} for a group.`);
    if (node === null || (isScalar(node) && node.value === null)) return [];
    if (!isSeq(node)) {
      this.#fail(line, `expected a list of the members of the group "${group}".`);
      return [];
    }
    const members = new Set<string>();
    for (const item of node.items as Node[]) {
      const name = this.#name(item, line, { of, group });
      if (name === undefined) continue;
      if (members.has(name)) this.#fail(this.#lineOf(item) ?? line, `"${name}" is in the group "${group}" twice.`);
      members.add(name);
    }
    return [...members];
  }

  #features(node: Node | null, line: number): void {
    if (!isMap(node)) {
      this.#fail(line, 'expected a map of feature names to rules. "*" matches every feature.');
      return;
    }
    for (const [feature, rules, at] of this.#pairs(node)) {
      this.featureLines.set(feature, at);
      if (!isMap(rules) || rules.items.length === 0)
        this.#fail(at, `expected rules for the feature "${feature}", for example "max: [{ user: '*', count: 2 }]".`);
      else for (const [kind, value, where] of this.#pairs(rules)) this.#kind(feature, kind, value, where);
    }
  }

  #kind(feature: string, kind: string, node: Node | null, line: number): void {
    if (kind === 'borrow') this.#borrow(feature, node, line);
    else if (kind === 'idle' || kind === 'linger') {
      const ms = this.#duration(node, line);
      if (ms !== undefined) this.#rules.push({ line, feature, kind, ms });
    } else if (kind === 'overdraft') {
      const count = this.#count(node, line, 0);
      if (count !== undefined) this.#rules.push({ line, feature, kind, count });
    } else if (!(subjectRuleKinds as readonly string[]).includes(kind)) {
      this.#fail(
        line,
        `unknown rule type "${kind}". Valid types are ${[...subjectRuleKinds, ...settingKinds].join(', ')}.`,
      );
    } else if (!isSeq(node) || node.items.length === 0) {
      this.#fail(line, `expected a list of rules, for example "${kind}: [{ user: anna }]".`);
    } else for (const item of node.items) this.#rule(feature, kind as SubjectRuleKind, item as Node, line);
  }

  #rule(feature: string, kind: SubjectRuleKind, node: Node, listLine: number): void {
    const line = this.#lineOf(node) ?? listLine;
    if (!isMap(node)) {
      this.#fail(line, `expected the subject of the rule, for example "{ user: anna }".`);
      return;
    }
    const amount = {
      max: 'count',
      reserve: 'count',
      priority: 'level',
      include: '',
      exclude: '',
      includeBorrow: '',
      excludeBorrow: '',
    }[kind];
    const subjects: { by: SelectorKind; name: string }[] = [];
    let count: number | undefined;
    const before = this.issues.length;
    for (const [key, value, at] of this.#pairs(node)) {
      if (key === amount) count = this.#count(value, at, 1);
      else if (!(selectorKinds as readonly string[]).includes(key))
        this.#fail(
          at,
          `unknown key "${key}" in "${kind}". Valid keys are ${selectorKinds.join(', ')}${amount === '' ? '' : ` and ${amount}`}.`,
        );
      else {
        const name = this.#name(value, at, { of: key });
        if (name !== undefined) subjects.push({ by: key as SelectorKind, name });
      }
    }
    if (this.issues.length > before) return;
    const [first, ...others] = subjects;
    if (first === undefined || others.length > 0) {
      this.#fail(
        line,
        `a rule needs exactly one of ${selectorKinds.join(', ')}. This one has ${subjects.length}: write one rule for each.`,
      );
      return;
    }
    if (amount !== '' && count === undefined) {
      this.#fail(line, `"${kind}" needs a "${amount}", a whole number of at least 1.`);
      return;
    }
    if (first.by === 'address' && first.name !== '*' && readRange(first.name) === undefined)
      this.#fail(
        line,
        `"${first.name}" is not an IP address or a CIDR range with zero host bits, such as 10.1.0.0/16 or 2001:db8::/32.`,
      );
    if (first.name === '*' && (kind === 'reserve' || first.by === 'group' || first.by === 'hostGroup'))
      this.#fail(
        line,
        `"*" means "each one individually", which is not supported in ${kind === 'reserve' ? 'a reservation' : `"${first.by}"`}.`,
      );
    this.#rules.push({ line, feature, kind, ...first, ...(count === undefined ? {} : { count }) });
  }

  #borrow(feature: string, node: Node | null, line: number): void {
    const borrow: { -readonly [key in keyof BorrowRule]: BorrowRule[key] } = {};
    if (!isMap(node)) this.#fail(line, 'expected limits, for example "borrow: { longest: 7d, countMax: 5, keep: 2 }".');
    else
      for (const [key, value, at] of this.#pairs(node)) {
        if (key === 'longest') borrow.longestMs = this.#duration(value, at) ?? 0;
        else if (key === 'countMax' || key === 'keep') borrow[key] = this.#count(value, at, 0) ?? 0;
        else this.#fail(at, `unknown key "${key}" in "borrow". Valid keys are longest, countMax and keep.`);
      }
    this.#rules.push({ line, feature, kind: 'borrow', borrow });
  }

  #prices(node: Node | null, line: number): PriceList {
    const {
      currency: code,
      features: list,
      ...others
    } = Object.fromEntries((isMap(node) ? this.#pairs(node) : []).map(([key, value, at]) => [key, { value, at }]));
    for (const [key, { at }] of Object.entries(others))
      this.#fail(at, `unknown key "${key}" in "prices". Valid keys are currency and features.`);
    const currency = isScalar(code?.value) ? String(code.value.value) : '';
    if (!/^[A-Z]{3}$/.test(currency))
      this.#fail(code?.at ?? line, 'prices need a three-letter uppercase currency code, for example "currency: EUR".');
    if (isMap(list?.value))
      return { currency, features: this.#pairs(list.value).flatMap((one) => this.#price(...one)) };
    this.#fail(list?.at ?? line, 'prices need "features", each with its price, for example "cad: { perYear: 4800 }".');
    return { currency, features: [] };
  }

  #price(name: string, node: Node | null, line: number): Price[] {
    const [feature, version, ...rest] = name.split(' ');
    const pairs = isMap(node) ? this.#pairs(node) : [];
    const [first, ...others] = pairs.filter(([one]) => one !== 'from');
    const [key, value, at] = first ?? ['', null, line];
    const dated = pairs.find(([one]) => one === 'from');
    const from = dated && this.#day(dated[1], dated[2]);
    const per = priceKeys.get(key);
    const amount = this.#number(value, line);
    if (!isPolicyName(feature) || rest.length > 0 || (version !== undefined && !versionPattern.test(version)))
      this.#fail(line, `expected a feature, or a feature and its version such as "cad 12.0", not "${name}".`);
    else if (per === undefined || others.length > 0)
      this.#fail(
        others[0]?.[2] ?? at,
        'expected one of perYear, perMonth and perUnit, for example "{ perYear: 4800 }".',
      );
    else if (typeof amount !== 'number' || !(amount >= 0 && amount <= policyLimits.amountMax))
      this.#fail(at, `expected an amount from 0 to ${policyLimits.amountMax}, such as 4800 or 0.25.`);
    else return [{ line, feature, ...(version === undefined ? {} : { version }), amount, per, ...(from && { from }) }];
    return [];
  }

  #day(node: Node | null, line: number): string | undefined {
    const text = isScalar(node) ? (node.source ?? '') : '';
    const ms = /^\d{4}-\d\d-\d\d$/.test(text) ? Date.parse(text) : Number.NaN;
    if (ms >= 0 && new Date(ms).toISOString().startsWith(text)) return text;
    this.#fail(line, 'expected the day from which the price applies, for example "from: 2027-01-31".');
    return undefined;
  }

  #duration(node: Node | null, line: number): number | undefined {
    const text = isScalar(node) ? String(node.value) : '';
    const [, amount = '', unit = ''] = /^(\d+)([smhd])$/.exec(text) ?? [];
    const ms = Number(amount) * (unitMs[unit] ?? Number.NaN);
    if (ms > 0 && ms <= policyLimits.msMax) return ms;
    this.#fail(
      line,
      `"${text}" is not a duration: write a whole number with s, m, h or d, for example 30m; at most 366d.`,
    );
    return undefined;
  }

  #count(node: Node | null, line: number, least: number): number | undefined {
    const value = this.#number(node, line);
    // A number in quotes is accepted, too.
    const count = typeof value === 'string' && /^\d{1,9}$/.test(value) ? Number(value) : value;
    if (Number.isSafeInteger(count) && (count as number) >= least && (count as number) <= policyLimits.countMax)
      return count as number;
    const got = isScalar(node) ? `, not ${String(count)}` : '';
    this.#fail(line, `expected a whole number from ${least} to ${policyLimits.countMax}${got}.`);
    return undefined;
  }

  /** The value of a node that should be a number. */
  #number(node: Node | null, keyLine: number): unknown {
    if (!isScalar(node)) return undefined;
    const line = this.#lineOf(node) ?? keyLine;
    const [comma, doubt] = [commaInNumber(node, this.#text), doubtAboutNumber(node.source ?? '')];
    if (comma !== undefined) this.#fail(line, `${comma}.`);
    else if (doubt !== undefined) this.#warn(line, `${doubt}. It is read as ${String(node.value)}.`);
    return node.value;
  }

  #name(node: Node | null, listLine: number, place: Pick<WrittenName, 'of' | 'group'>): string | undefined {
    const [name, line] = [textOf(node), this.#lineOf(node) ?? listLine];
    if (isPolicyName(name)) {
      this.names.push({ ...place, name, line, isUnquoted: isScalar(node) && node.type?.startsWith('QUOTE') !== true });
      return name;
    }
    this.#fail(line, `expected ${validName}.${isAlias(node) ? ' Put a name that begins with * in quotes.' : ''}`);
    return undefined;
  }

  #pairs(map: YAMLMap): readonly (readonly [key: string, value: Node | null, line: number])[] {
    return map.items.filter(isPair).map(({ key, value }) => {
      const name = isScalar(key) ? String(key.value) : '';
      const line = this.#lineOf(key as Node) ?? 1;
      if (isScalar(key) && typeof key.value === 'number' && key.source !== name)
        this.#warn(line, `${key.source} is read as the number ${name}. If it is a name, put it in quotes.`);
      return [name, value as Node | null, line] as const;
    });
  }

  #lineOf(node: Node | null | undefined): number | undefined {
    const at = node?.range?.[0];
    return at === undefined ? undefined : this.#lines.linePos(at).line;
  }

  #warn(line: number, message: string): void {
    if (this.numberWarnings.length < numberWarningsMax) this.numberWarnings.push({ line, message });
  }

  #fail(line: number, message: string): void {
    this.issues.push({ line, message });
  }
}
