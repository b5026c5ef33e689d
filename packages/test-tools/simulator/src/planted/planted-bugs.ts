import { borrowBugs } from './bugs/borrow-bugs.ts';
import { coverageBugs } from './bugs/coverage-bugs.ts';
import { electionBugs } from './bugs/election-bugs.ts';
import { ledgerBugs } from './bugs/ledger-bugs.ts';
import { meterBugs } from './bugs/meter-bugs.ts';
import { policyBugs } from './bugs/policy-bugs.ts';
import { recoveryBugs } from './bugs/recovery-bugs.ts';
import { replicationBugs } from './bugs/replication-bugs.ts';
import { returnBugs } from './bugs/return-bugs.ts';
import { sessionBugs } from './bugs/session-bugs.ts';
import { storageBugs } from './bugs/storage-bugs.ts';
import type { PlantedBug } from './planted-bug.ts';

/** All bugs that the simulator must find. If a patch no longer fits its source, change the patch. */
export const plantedBugs: readonly PlantedBug[] = [
  ...electionBugs,
  ...replicationBugs,
  ...storageBugs,
  ...sessionBugs,
  ...ledgerBugs,
  ...borrowBugs,
  ...meterBugs,
  ...policyBugs,
  ...coverageBugs,
  ...recoveryBugs,
  ...returnBugs,
];
