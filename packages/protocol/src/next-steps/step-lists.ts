// The console imports this file, so it must not import a schema.
import type { NextStep } from '../values.ts';

/** Steps that are taken in order. */
export interface StepList {
  /** Set if the list is one of several alternatives. */
  readonly heading?: string;
  readonly steps: readonly NextStep[];
}

/** Splits the next steps into those that always apply, and one list for each alternative. */
export function stepLists(steps: readonly NextStep[]): readonly StepList[] {
  const byHeading = new Map<string | undefined, NextStep[]>();
  for (const step of steps) {
    const heading = step.keeps && `To keep the data of ${step.keeps.join(' and ')}:`;
    byHeading.set(heading, [...(byHeading.get(heading) ?? []), step]);
  }
  return [...byHeading].map(([heading, listed]) => ({ ...(heading !== undefined && { heading }), steps: listed }));
}

/** The next steps as numbered lines for a terminal, under a heading. There are none if there are no steps. */
export function stepLines(steps: readonly NextStep[], title = 'Next steps:'): readonly string[] {
  const lines = stepLists(steps).flatMap(({ heading, steps: listed }) => {
    const numbered = listed.map(({ text }, at) => `  ${at + 1}. ${text}`);
    return heading === undefined ? numbered : [`  ${heading}`, ...numbered.map((line) => `  ${line}`)];
  });
  return lines.length === 0 ? [] : [title, ...lines];
}

/** The next steps as one paragraph. */
export function stepsText(steps: readonly NextStep[]): string {
  return stepLists(steps)
    .flatMap(({ heading, steps: listed }) => [
      ...(heading === undefined ? [] : [heading]),
      ...listed.map(({ text }) => text),
    ])
    .join(' ');
}
