import type { Selector } from './subjects.ts';

/** Kinds of rules. The parts of `borrow` come from several lines. */
export type DraftKind =
  | 'exclude'
  | 'include'
  | 'excludeBorrow'
  | 'includeBorrow'
  | 'max'
  | 'reserve'
  | 'idle'
  | 'linger'
  | 'overdraft'
  | 'longest'
  | 'countMax'
  | 'keep';

/** A rule of the policy, with its lines in the options file. */
export interface DraftRule {
  readonly feature: string;
  readonly kind: DraftKind;
  readonly selector?: Selector;
  /** Seats; seconds for `idle`, `linger` and `longest`. */
  readonly amount?: number;
  readonly lines: readonly number[];
}

type ListKind = 'include' | 'includeBorrow';

/** An address that no client has. */
const nobody = '0.0.0.0';

/** The collected rules, one for each kind, feature and selector. */
export class PolicyDraft {
  readonly #rules = new Map<string, DraftRule>();
  /**
   * For each kind of list: features that have one → its lines. The list applies even if none of its members can be
   * named.
   */
  readonly #listed = { include: new Map<string, number[]>(), includeBorrow: new Map<string, number[]>() };

  get rules(): readonly DraftRule[] {
    return [...this.#rules.values()];
  }

  find(rule: Omit<DraftRule, 'lines'>): DraftRule | undefined {
    return this.#rules.get(keyOf(rule));
  }

  /** Replaces the rule of the same kind, feature and selector. */
  put(rule: DraftRule): void {
    this.#rules.set(keyOf(rule), rule);
  }

  /** Adds a line to the rule of the same kind, feature and selector, and replaces its content. */
  add(rule: Omit<DraftRule, 'lines'>, line: number): void {
    const lines = this.find(rule)?.lines ?? [];
    this.put({ ...rule, lines: lines.includes(line) ? lines : [...lines, line] });
  }

  remove(rule: DraftRule): void {
    this.#rules.delete(keyOf(rule));
    if (rule.kind === 'include' && rule.selector?.name === nobody) this.#listed.include.delete(rule.feature);
  }

  /** Marks the feature as having an allow list of this kind, so that everybody who is not on the list is excluded. */
  restrict(kind: ListKind, feature: string, line: number): void {
    const lines = this.#listed[kind].get(feature);
    if (lines === undefined) this.#listed[kind].set(feature, [line]);
    else lines.push(line);
  }

  /** Whether an `include` list applies to the feature: its own, or that of all features. */
  isRestricted(feature: string): boolean {
    return this.#listed.include.has(feature) || this.#listed.include.has('*');
  }

  /**
   * Copies the rules of the `*` list into each feature's own list, since in a policy a feature's own list replaces the
   * `*` list.
   */
  joinLists(): void {
    const ofAll = this.rules.filter(({ feature, kind }) => feature === '*' && kind === 'include');
    for (const feature of this.#listed.include.keys())
      for (const rule of ofAll) {
        const own = { ...rule, feature };
        if (this.find(own) === undefined) this.put(own);
      }
  }

  /** An empty list would include everybody, so a rule that admits nobody takes its place. */
  closeLists(): void {
    this.#close('include', { kind: 'include', selector: { by: 'address', name: nobody } });
    this.#close('includeBorrow', { kind: 'excludeBorrow', selector: { by: 'user', name: '*' } });
  }

  #close(list: ListKind, closing: Pick<DraftRule, 'kind' | 'selector'>): void {
    const open = new Set(this.rules.filter(({ kind }) => kind === list).map(({ feature }) => feature));
    for (const [feature, lines] of this.#listed[list]) {
      const rule = { ...closing, feature, lines: [...new Set(lines)] };
      if (!open.has(feature) && this.find(rule) === undefined) this.put(rule);
    }
  }
}

function keyOf({ feature, kind, selector }: Omit<DraftRule, 'lines'>): string {
  return JSON.stringify([feature, kind, selector?.by, selector?.name]);
}
