import type { Notice, StatusReport } from '@lic/protocol';
import { type NextStep, noticesOf } from '@lic/protocol/internal';

/** What the administrator needs of a step. */
export type Advised = Pick<NextStep, 'action' | 'server' | 'other' | 'keeps' | 'waitMs'>;

/**
 * The first step of each course of action that a report offers. Release 1.0.0 has no `nextSteps`, and each of its
 * notices advises on its own.
 */
export function firstSteps(report: StatusReport): readonly Advised[] {
  return report.nextSteps === undefined ? noticesOf(report).flatMap(readWording) : firstOfEach(report.nextSteps);
}

/** The first step, or that of each alternative if no common step comes before them. */
export function firstOfEach(steps: readonly NextStep[]): readonly Advised[] {
  if (steps[0]?.keeps === undefined) return steps.slice(0, 1);
  const firstWith = (kept: readonly string[]) => steps.find(({ keeps }) => keeps?.join() === kept.join());
  return steps.filter((step) => step.keeps !== undefined && step === firstWith(step.keeps));
}

/** Reads a notice in the wording of release 1.0.0. */
export function readWording({ id, code, server, advice }: Notice): readonly Advised[] {
  const choices = [...advice.matchAll(/To keep the data of (.+?), run `lic repair (\S+) --join (\S+)`/g)];
  if (choices.length > 0)
    return choices.map(([, kept = '', leaving = '', other]) => ({
      action: 'rejoin',
      server: leaving,
      ...(other !== undefined && { other }),
      keeps: kept.split(' and '),
    }));
  if (server === undefined) return [];
  if (code === 'LINK_DOWN') return [{ action: 'reconnect', server, other: id.replaceAll(/^.*\/|@.*$/g, '') }];
  const isStart = /Start the (old )?server|Check that the server's machine is up/.test(advice);
  return isStart ? [{ action: 'start', server }] : [];
}

/** Whether `lic status` says `In sync`, and all features are open. */
export function isInSync(report: StatusReport): boolean {
  const isAlarming = ({ code, severity }: Notice): boolean => severity === 'critical' || code === 'FREQUENT_ELECTIONS';
  return report.quorum && !report.degraded && report.open && !noticesOf(report).some(isAlarming);
}

export function stepText({ action, server, other }: Advised): string {
  return [action, server, other].filter((word) => word !== undefined).join(' ');
}
