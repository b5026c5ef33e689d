/** What only this repository's packages use. It may change in any release. */
export { afterNewInstance, afterRejoin, afterRepair, type NewInstance } from './next-steps/after-commands.ts';
export { nextSteps } from './next-steps/next-steps.ts';
export {
  type HistorySide,
  type HistorySituation,
  type InstanceSituation,
  oneInstance,
  type ServerSituation,
  serverSituationOf,
  type TriadSituation,
  type YieldingSituation,
} from './next-steps/situation.ts';
export { stepLines, stepLists, stepsText } from './next-steps/step-lists.ts';
export { nextStepSchema } from './values.ts';
