import type { NextStep } from '../values.ts';
import { historySteps } from './history-steps.ts';
import { joiningSteps, separateInstanceSteps } from './instance-steps.ts';
import { catchUpSteps, diskSteps, lostDataSteps, reachSteps } from './server-steps.ts';
import type { TriadSituation } from './situation.ts';
import type { Step } from './step.ts';
import { wordedStep } from './step-text.ts';

/**
 * What an administrator has to do to bring three servers with logs of their own back in sync, in that order. All advice
 * on starting, repairing, recovering and rejoining servers comes from this function. The list is empty if there is
 * nothing to do, or if the situation does not show what would help.
 */
export function nextSteps(situation: TriadSituation): NextStep[] {
  return plannedSteps(situation).map(wordedStep);
}

function plannedSteps(situation: TriadSituation): readonly Step[] {
  const { own, others, history } = situation;
  if (history !== undefined) return [...diskSteps(situation), ...historySteps(history, situation.servers)];
  const first = [...diskSteps(situation), ...catchUpSteps(situation)];
  if (others.length > 0) return [...first, ...separateInstanceSteps(situation)];
  return [...first, ...reachSteps(situation, own), ...lostDataSteps(situation), ...joiningSteps(situation, own)];
}
