import type { PolicyDocument, PolicyRule } from './document.ts';
import { isPatternSubject } from './patterns.ts';

/** The `max` rules for `'*'`. A rule that names a subject in the same list replaces such a limit for that subject. */
export class MaxDefaults {
  readonly #counts = new Map<string, number>();
  readonly #hasPatterns: boolean;

  constructor({ rules, patterns }: Pick<PolicyDocument, 'rules' | 'patterns'>) {
    this.#hasPatterns = patterns === true;
    for (const rule of rules) if (rule.kind === 'max' && rule.name === '*') this.#counts.set(listOf(rule), rule.count!);
  }

  /** The limit that the subject of a `max` rule would have without the rule; `Infinity` if it replaces none. */
  replacedBy(rule: PolicyRule): number {
    const namesSubject = rule.name !== '*' && !(this.#hasPatterns && isPatternSubject(rule));
    return (namesSubject ? this.#counts.get(listOf(rule)) : undefined) ?? Number.POSITIVE_INFINITY;
  }
}

function listOf({ by, feature }: PolicyRule): string {
  return `${by} ${feature}`;
}
