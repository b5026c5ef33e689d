/** Accidental faults, including those of clients. */
export const usualFaults = [
  'crash',
  'crashInWrite',
  'crashInElection',
  'crashInChange',
  'powerCut',
  'stop',
  'pause',
  'isolate',
  'island',
  'oneWay',
  'slowLink',
  'reset',
  'halfOpen',
  'lateFrames',
  'flaky',
  'stall',
  'diskFull',
  'diskFailed',
  'diskReadOnly',
  'noHandles',
  'diskLost',
  'diskRolledBack',
  'diskDamaged',
  'snapshotDamaged',
  'drift',
  'clockStep',
  'clockLeap',
  'cutClient',
  'clientDeath',
  'clientPause',
  'clientClockStep',
] as const;

/** Faults that move the clocks of all servers by days or years. */
export const episodeFaults = ['fullStop', 'wrongStart', 'wrongYear'] as const;

/** Faults caused by a hostile client. */
export const floodFaultKinds = [
  'floodStatus',
  'floodDeaf',
  'floodConnections',
  'floodSessions',
  'floodQueue',
  'floodReturns',
  'floodNonsense',
  'floodHuge',
] as const;

/** One of {@link floodFaultKinds}. */
export type FloodFault = (typeof floodFaultKinds)[number];

/** All kinds of fault in a run. `feignedCrash` occurs only where products share machines. */
export const faultKinds = [...usualFaults, ...episodeFaults, 'feignedCrash', ...floodFaultKinds] as const;

/** One of {@link faultKinds}. */
export type FaultKind = (typeof faultKinds)[number];

/** The operator's recurring actions. */
export const usualActions = ['revoke', 'drain', 'undrain', 'transfer', 'reload', 'timeAccept', 'repair'] as const;

/**
 * Actions about accounts. `groupPolicy`: rules for directory groups. `members`: the directory changes. `signIn`: a person
 * signs in, acts, and may sign out. `role`: an administrator is added, removed or signed out.
 */
export const accountActions = ['groupPolicy', 'members', 'signIn', 'role'] as const;

/** One of {@link accountActions}. */
export type AccountAction = (typeof accountActions)[number];

export function isAccountAction(kind: ActionKind): kind is AccountAction {
  return accountActions.some((one) => one === kind);
}

/**
 * All actions of an operator. `exchange`: a license that replaces one machine. `policy`: new rules. `ask`: a read-only
 * request. `lease`: another default lease in the configurations.
 */
export const actionKinds = [
  ...usualActions,
  'exchange',
  'policy',
  'ask',
  'timeReset',
  'lease',
  ...accountActions,
] as const;

/** One of {@link actionKinds}. */
export type ActionKind = (typeof actionKinds)[number];
