import { policyLimits } from '@lic/core/internal';
import { isPatternSubject } from '@lic/core/internal/policy';
import type { Conversion } from './conversion.ts';
import type { DraftKind } from './policy-draft.ts';
import { type Shares, shareOut } from './reservations.ts';
import type { Selector, Subjects } from './subjects.ts';

/** The subjects of a line that a rule can name. A note says how they differ from those of the line. */
export function selectorsOf({ keyword, addNote }: Conversion, subjects: Subjects): readonly Selector[] {
  const isList = keyword.startsWith('INCLUDE');
  const { selectors, isWider, isEachGroup, why } = subjects;
  if (selectors.length === 0 || ((isList || keyword === 'RESERVE') && isWider === true)) {
    const effect = isList
      ? 'matches nobody, but still excludes everyone who is not on the list'
      : `omitted, so it ${keyword === 'RESERVE' ? 'reserves nothing' : 'does not restrict anyone'}`;
    addNote(`${effect}: ${why ?? 'the rule names nobody'}.`);
    return [];
  }
  if (why !== undefined) addNote(`${why}.`);
  const { by, name } = selectors[0]!;
  if (keyword !== 'MAX' && (isEachGroup === true || (keyword !== 'RESERVE' && by === 'user' && name === '*')))
    addNote(
      `applies to ${isEachGroup === true ? 'each group' : 'all users'}, although FlexNet defines such a name only for MAX.`,
    );
  else if (keyword === 'MAX' && by !== 'user' && name === '*') addNote(`the limit applies separately to each ${by}.`);
  else if (keyword === 'MAX' && isPatternSubject({ by, name }))
    addNote(`the limit applies to all ${by}s that match "${name}" together.`);
  return selectors;
}

/** Converts a line for certain users: `INCLUDE`, `EXCLUDE`, `MAX`, `RESERVE` and similar ones. */
export function convertRule(conversion: Conversion, count: number, subjects: Subjects): void {
  const { line, keyword, features, draft } = conversion;
  const isList = keyword.startsWith('INCLUDE');
  const [include, exclude] = keyword.endsWith('_BORROW')
    ? (['includeBorrow', 'excludeBorrow'] as const)
    : (['include', 'exclude'] as const);
  if (isList) for (const feature of features) draft.restrict(include, feature, line);
  if (subjects.selectors.length === 0 || features.length === 0) return;
  if (keyword === 'MAX') limit(conversion, count, subjects);
  else if (keyword === 'RESERVE') reserve(conversion, count, subjects);
  else admit(conversion, isList ? include : exclude, subjects);
}

function admit({ line, features, draft }: Conversion, kind: DraftKind, { selectors }: Subjects): void {
  for (const feature of features) for (const selector of selectors) draft.add({ feature, kind, selector }, line);
}

function limit(conversion: Conversion, count: number, subjects: Subjects): void {
  const { features, addNote } = conversion;
  if (count === 0) {
    addNote('a limit of 0 seats becomes an "exclude" rule.');
    admit(conversion, 'exclude', subjects);
    return;
  }
  if (subjects.selectors.length > 1 && subjects.selectors.some(({ by }) => by === 'address'))
    addNote('the limit applies separately to each address or range in a group, so the group can have more seats.');
  for (const feature of features)
    for (const selector of subjects.selectors)
      limitOne(conversion, feature, Math.min(count, policyLimits.countMax), selector, subjects.isEachGroup === true);
}

/** In FlexNet the first matching line applies, so a later one matters only if it is stricter. */
function limitOne(
  { line, draft, addNote }: Conversion,
  feature: string,
  count: number,
  selector: Selector,
  isEachGroup: boolean,
): void {
  const rule = { feature, kind: 'max', selector } as const;
  const everyone =
    selector.name === '*' || isPatternSubject(selector)
      ? undefined
      : draft.find({ ...rule, selector: { by: selector.by, name: '*' } });
  if (everyone !== undefined && everyone.amount! <= count) {
    addNote(
      `omitted from "${feature}": line ${everyone.lines[0]} comes first and limits everyone to ${everyone.amount}.`,
    );
    return;
  }
  if (everyone !== undefined)
    addNote(
      `lowers the limit of line ${everyone.lines[0]} in "${feature}", although FlexNet requires this line to come first.`,
    );
  const before = draft.find(rule);
  if (before !== undefined && !isEachGroup && before.amount !== count)
    addNote(`line ${before.lines[0]} limits the same subject in "${feature}". The lower limit applies.`);
  const amount = isEachGroup ? (before?.amount ?? count) : Math.min(before?.amount ?? count, count);
  draft.add({ ...rule, amount }, line);
}

function reserve(
  { line, features, draft, groups, addNote }: Conversion,
  count: number,
  { selectors, isOneGroup }: Subjects,
): void {
  if (count === 0) {
    addNote('omitted: this line reserves nothing.');
    return;
  }
  if (selectors.some(({ name }) => name === '*')) {
    addNote('omitted: a reservation for everyone has no effect.');
    return;
  }
  const { shares, why }: Shares =
    isOneGroup === true
      ? shareOut(count, selectors, groups, line)
      : { shares: selectors.map((selector) => ({ selector, count })) };
  if (why !== undefined) addNote(why);
  for (const feature of features)
    for (const share of shares) {
      const rule = { feature, kind: 'reserve', selector: share.selector } as const;
      // The reservations of several lines add up.
      const amount = Math.min((draft.find(rule)?.amount ?? 0) + share.count, policyLimits.countMax);
      draft.add({ ...rule, amount }, line);
    }
}
