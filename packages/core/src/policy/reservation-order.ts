import type { PolicyDocument } from './document.ts';

/** The subjects that one line names. */
const subjectsMax = 20;

/**
 * A line for each feature whose reservations another policy serves in a different order. Added and removed rules do
 * not count.
 */
export function reorderedReservations(before: PolicyDocument | undefined, after: PolicyDocument): readonly string[] {
  const subjectsBefore = subjectsByFeature(before);
  return [...subjectsByFeature(after)].flatMap(([feature, subjects]) => {
    const earlier = subjectsBefore.get(feature) ?? new Set<string>();
    const oldOrder = [...earlier].filter((subject) => subjects.has(subject));
    const newOrder = [...subjects].filter((subject) => earlier.has(subject));
    const firstMoved = newOrder.findIndex((subject, at) => subject !== oldOrder[at]);
    if (firstMoved === -1) return [];
    const moved = newOrder.slice(firstMoved, newOrder.findLastIndex((subject, at) => subject !== oldOrder[at]) + 1);
    const more = moved.length > subjectsMax ? `, then ${moved.length - subjectsMax} more` : '';
    return `${feature}: reserve for ${moved.slice(0, subjectsMax).join(', then ')}${more}`;
  });
}

function subjectsByFeature(document: PolicyDocument | undefined): ReadonlyMap<string, ReadonlySet<string>> {
  const subjects = new Map<string, Set<string>>();
  for (const { kind, feature, by, name } of document?.rules ?? [])
    if (kind === 'reserve') subjects.set(feature, (subjects.get(feature) ?? new Set<string>()).add(`${by} ${name}`));
  return subjects;
}
