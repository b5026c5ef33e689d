import type {
  ClientLocation,
  Denial,
  ForeseenSeats,
  LocationDependency,
  MatchingRules,
  PolicyExplanation,
  ServingPool,
} from '@lic/core';
import { plural, pluralForm } from '@lic/runtime/internal/text';

type Unit = 'seat' | 'token';

interface Verdict {
  readonly user: string;
  readonly feature: string;
  readonly explanation: PolicyExplanation;
  /** The denial that a checkout of one seat would get now from the policy or the license. */
  readonly denial: Denial | undefined;
  readonly dependsOn: readonly LocationDependency[];
}

/** The message of `lic policy explain`, followed by the details of its verdict. */
export function verdictLines(verdict: Verdict): readonly [string, ...string[]] {
  const { user, feature, dependsOn } = verdict;
  if (dependsOn.length === 0) return [verdictText(verdict)];
  const properties = dependsOn.map(({ property }) => property);
  return [
    `Whether the policy allows ${user} to use "${feature}" depends on the ${properties.join(' and the ')}.`,
    ...dependsOn.map(({ line, text }) => `  line ${line}: ${text}`),
    `  Hint: add ${properties.map((property) => `--${property}`).join(' and ')}.`,
  ];
}

function verdictText({ user, feature, explanation: { code, rule }, denial }: Verdict): string {
  if (rule !== undefined)
    return `The policy denies ${user} access to "${feature}": ${code}, line ${rule.line} (${rule.text}).`;
  if (denial === undefined) return `The policy allows ${user} to use "${feature}": no rule denies it.`;
  const byRule = denial.rule?.source === 'policy' ? `, ${denial.rule.where} (${denial.rule.text})` : '';
  return `The policy allows ${user} to request "${feature}", but a checkout would be denied now: ${denial.code}${byRule}.`;
}

/** Says which host and address were assumed because the user was seen there. */
export function seenLines(user: string, { host, address }: Partial<ClientLocation> = {}): readonly string[] {
  const parts = [...(host ? [`host ${host}`] : []), ...(address ? [`address ${address}`] : [])];
  return parts.length === 0 ? [] : [`  assuming ${parts.join(' and ')}, where ${user} has or awaits a seat`];
}

/** The matching rules of a feature, followed by those of each suite or token pool that could serve it. */
export function ruleLines(explanation: PolicyExplanation, user: string): readonly string[] {
  const { priority, priorityRule, pools = [] } = explanation;
  return [
    ...matchingLines(explanation, user, 'seat'),
    ...(priority > 0 ? [`priority ${priority} in the queue, line ${priorityRule?.line}`] : []),
    ...pools.flatMap((pool) => poolLines(pool, user)),
  ].map((line) => `  ${line}`);
}

function poolLines(pool: ServingPool, user: string): readonly string[] {
  const { feature, kind, price, barredBy } = pool;
  const title = kind === 'suite' ? `from the suite "${feature}"` : `from the tokens "${feature}", ${price} per seat`;
  const lines = [
    ...(barredBy === undefined ? [] : [`${user} may not use it: line ${barredBy.line} (${barredBy.text})`]),
    ...matchingLines(pool, user, kind === 'suite' ? 'seat' : 'token'),
  ];
  return lines.length === 0 ? [`${title}: no rule applies`] : [`${title}:`, ...lines.map((line) => `  ${line}`)];
}

function matchingLines(rules: MatchingRules, user: string, unit: Unit): readonly string[] {
  const { limits, reserved, keptForOthers, idleMs, lingerMs, overdraft, borrow, borrowBarredBy: barring } = rules;
  return [
    ...limits.map(({ line, text, has, max }) => `line ${line}: ${text}: ${has} of ${max} are held or queued`),
    ...reserved.map(({ line, text, unused }) => `line ${line}: ${text}: ${unused} still free for ${user}`),
    ...(keptForOthers > 0 ? [keptText(keptForOthers, unit)] : []),
    ...(idleMs === undefined ? [] : [`idle grants are reclaimed after ${idleMs / 1000} s`]),
    ...(lingerMs === undefined ? [] : [`${unit}s linger ${lingerMs / 1000} s`]),
    ...(overdraft === undefined ? [] : [`${plural(overdraft, unit)} of overdraft at most`]),
    ...(borrow === undefined ? [] : [`borrowing: ${JSON.stringify(borrow)}`]),
    ...(barring === undefined ? [] : [`${user} may not borrow it: line ${barring.line} (${barring.text})`]),
  ];
}

function keptText(count: number, unit: Unit): string {
  return `${count} free ${pluralForm(count, `${unit} is`, `${unit}s are`)} reserved for others`;
}

interface ForeseenGrant {
  readonly user: string;
  readonly host: string;
  readonly seats: readonly ForeseenSeats[];
  readonly isConsumption: boolean;
}

/** The message of `lic explain` for a checkout that would be granted. */
export function grantText({ user, host, seats, isConsumption }: ForeseenGrant): string {
  const unit = isConsumption ? 'unit' : 'seat';
  const parts = seats.map(({ count, feature, version, takes }) => {
    const taken = takes === undefined ? '' : ` (${takes.count} of "${takes.feature}")`;
    return `${plural(count, unit)} of "${feature}" ${version}${taken}`;
  });
  return `${user} on ${host} ${isConsumption ? 'could use' : 'would be granted'} ${parts.join(' and ')} now.`;
}
