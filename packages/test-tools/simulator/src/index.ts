/** The checks, floods and planted bugs that the fault lab applies to real servers, and the cluster for tests of `lic`. */
export { Beliefs, type Believed } from './checks/beliefs.ts';
export { LogChecks } from './checks/log-checks.ts';
export { RuleChecks } from './checks/rule-checks.ts';
export { usageFilesOf } from './checks/usage-checks.ts';
export { type BrokenPromise, Violation } from './checks/violation.ts';
export { Cluster } from './cluster/cluster.ts';
export { vendor } from './cluster/cluster-license.ts';
export { type ClusterServer, usageDirectory } from './cluster/cluster-server.ts';
export { Flooder } from './faults/flooder.ts';
export { floodOptions } from './faults/floods.ts';
export { History } from './history/history.ts';
export { checkHistory } from './history/history-check.ts';
export { type HistoryRecord, historyText } from './history/history-record.ts';
export { plantedBugs } from './planted/planted-bugs.ts';
export { bundleWith } from './planted/planted-bundle.ts';
export type { ClientCall, ClientOutcome } from './workload/client-calls.ts';
