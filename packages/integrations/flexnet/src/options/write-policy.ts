import { foldCase, hasWildcard, isPatternSubject } from '@lic/core/internal/policy';
import type { Groups } from './groups.ts';
import type { DraftKind, DraftRule } from './policy-draft.ts';

/** A policy, and the rules in each of its lines. */
export interface WrittenPolicy {
  readonly text: string;
  readonly rulesAt: ReadonlyMap<number, readonly DraftRule[]>;
}

const listKinds = ['exclude', 'include', 'max', 'reserve', 'excludeBorrow', 'includeBorrow'] as const;
const settingKinds = ['idle', 'linger', 'overdraft'] as const;
const borrowKinds = ['longest', 'countMax', 'keep'] as const;

/** Writes a policy. A comment on each rule names its lines in the options file. */
export function writePolicy(groups: Groups, rules: readonly DraftRule[]): WrittenPolicy {
  const lines = ['# Converted from a FlexNet options file. "line" refers to that file.', 'policy: 1'];
  if (groups.ignoreCaseAt !== undefined) lines.push(`ignoreCase: true${source([groups.ignoreCaseAt])}`);
  else if (dependsOnCase(groups, rules)) lines.push('ignoreCase: false # some user names differ only in case');
  else if (groups.keepCaseAt !== undefined) lines.push(`ignoreCase: false${source([groups.keepCaseAt])}`);
  if (hasPatterns(groups, rules)) lines.push('patterns: true');
  const rulesAt = new Map<number, readonly DraftRule[]>();
  const write = (text: string, from: readonly DraftRule[]) => {
    lines.push(`${text}${source(from.flatMap((rule) => rule.lines))}`);
    rulesAt.set(lines.length, from);
  };
  for (const [key, kind] of [
    ['groups', 'users'],
    ['hostGroups', 'hosts'],
  ] as const) {
    const named = [...groups[kind]].filter(([, { names }]) => names.size > 0);
    if (named.length > 0) lines.push(`${key}:`);
    for (const [name, group] of named)
      lines.push(`  ${quoted(name)}: [${[...group.names].map(quoted).join(', ')}]${source(group.lines)}`);
  }
  const byFeature = new Map<string, DraftRule[]>();
  for (const rule of rules) {
    const own = byFeature.get(rule.feature);
    if (own === undefined) byFeature.set(rule.feature, [rule]);
    else own.push(rule);
  }
  if (byFeature.size > 0) lines.push('features:');
  for (const [feature, own] of byFeature) {
    const of = (kind: DraftKind) => own.filter((rule) => rule.kind === kind);
    lines.push(`  ${quoted(feature)}:`);
    for (const kind of listKinds) {
      if (of(kind).length > 0) lines.push(`    ${kind}:`);
      for (const rule of of(kind)) write(`      - { ${textOf(rule)} }`, [rule]);
    }
    for (const kind of settingKinds) for (const rule of of(kind)) write(`    ${kind}: ${amount(rule)}`, [rule]);
    const borrow = borrowKinds.flatMap(of);
    if (borrow.length > 0)
      write(`    borrow: { ${borrow.map((rule) => `${rule.kind}: ${amount(rule)}`).join(', ')} }`, borrow);
  }
  return { text: `${lines.join('\n')}\n`, rulesAt };
}

/** Whether two users would become one if the policy ignored case, as it does by default. */
function dependsOnCase({ users }: Groups, rules: readonly DraftRule[]): boolean {
  const names = new Set([
    ...[...users.values()].flatMap((group) => [...group.names]),
    ...rules.flatMap(({ selector }) => (selector?.by === 'user' ? selector.name : [])),
  ]);
  return new Set([...names].map(foldCase)).size < names.size;
}

function hasPatterns({ users, hosts }: Groups, rules: readonly DraftRule[]): boolean {
  const isInGroups = [...users.values(), ...hosts.values()].some(({ names }) => [...names].some(hasWildcard));
  return isInGroups || rules.some(({ selector }) => selector !== undefined && isPatternSubject(selector));
}

function source(lines: readonly number[]): string {
  const sorted = [...new Set(lines)].sort((a, b) => a - b);
  return ` # line ${sorted.join(', ')}`;
}

function textOf({ selector, amount: count }: DraftRule): string {
  return `${selector!.by}: ${quoted(selector!.name)}${count === undefined ? '' : `, count: ${count}`}`;
}

function amount({ kind, amount: value = 0 }: DraftRule): string {
  if (kind !== 'idle' && kind !== 'linger' && kind !== 'longest') return String(value);
  const [unit, seconds] = (
    [
      ['d', 86_400],
      ['h', 3600],
      ['m', 60],
    ] as const
  ).find(([, size]) => value % size === 0) ?? ['s', 1];
  return `${value / seconds}${unit}`;
}

/** Quotes the name if YAML would read it differently. */
function quoted(name: string): string {
  return /^[A-Za-z_][\w.@-]*$/.test(name) && !/^(?:true|false|null|yes|no|on|off|y|n)$/i.test(name)
    ? name
    : JSON.stringify(name);
}
