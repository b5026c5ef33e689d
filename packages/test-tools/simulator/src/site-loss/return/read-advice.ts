import type { Notice, StatusReport } from '@lic/protocol';
import type { NextStep } from '@lic/protocol/internal';

/** What the administrator needs of a step. */
export type Advised = Pick<NextStep, 'action' | 'server' | 'other' | 'keeps'>;

/** The first step of each course of action that a report offers. Without next steps, each notice advises on its own. */
export function firstSteps({ nextSteps, noticeDetails }: StatusReport): readonly Advised[] {
  return nextSteps === undefined ? noticeDetails.flatMap(adviceOf) : firstOfEach(nextSteps);
}

/** A broken link between two standbys leaves the triad working, so only its notice says what to do. */
function adviceOf({ id, code, server }: Notice): readonly Advised[] {
  if (code !== 'LINK_DOWN' || server === undefined) return [];
  return [{ action: 'reconnect', server, other: id.replaceAll(/^.*\/|@.*$/g, '') }];
}

/** The first step, or that of each alternative if no common step comes before them. */
export function firstOfEach(steps: readonly NextStep[]): readonly Advised[] {
  if (steps[0]?.keeps === undefined) return steps.slice(0, 1);
  const firstWith = (kept: readonly string[]) => steps.find(({ keeps }) => keeps?.join() === kept.join());
  return steps.filter((step) => step.keeps !== undefined && step === firstWith(step.keeps));
}

/** Whether `lic status` says `In sync`, and all features are open. */
export function isInSync(report: StatusReport): boolean {
  const isAlarming = ({ code, severity }: Notice): boolean => severity === 'critical' || code === 'FREQUENT_ELECTIONS';
  return report.quorum && !report.degraded && report.open && !report.noticeDetails.some(isAlarming);
}

export function stepText({ action, server, other }: Advised): string {
  return [action, server, other].filter((word) => word !== undefined).join(' ');
}
