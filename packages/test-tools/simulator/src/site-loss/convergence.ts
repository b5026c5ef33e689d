import { checkUsage } from '@lic/core';
import { usageFilesOf } from '../checks/usage-checks.ts';
import { Violation } from '../checks/violation.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { countedSeats, type Feature, vendor } from '../cluster/cluster-license.ts';
import { isOneState } from '../simulation/recovery.ts';
import type { Instance } from './instance.ts';
import { ledgerOf } from './stage.ts';
import type { Users } from './users.ts';

const usagePollMs = 250;
const usagePollsMax = 240;

/** One client must get every seat of the active license, once those of vanished clients are reclaimed. */
export async function expectAllSeats(
  { cluster, instance, auditor }: { readonly cluster: Cluster; readonly instance: Instance; readonly auditor: Users },
  waitMs: number,
): Promise<void> {
  const licensed = ledgerOf(await instance.leader()).license()?.features ?? [];
  const features = licensed.filter(({ metered }) => metered === undefined);
  // Suites, tokens and higher versions come first, because they would also serve the other checkouts.
  const covers = ({ suite, tokens }: Feature): boolean => (suite ?? tokens) !== undefined;
  for (const feature of [...features.filter(covers), ...features.filter((one) => !covers(one)).toReversed()]) {
    const { name, version } = feature;
    const checkout = auditor.checkout('auditor', name, { version, count: countedSeats(feature), wait: waitMs });
    if ((await cluster.during(checkout, 2 * waitMs)) === undefined)
      throw new Violation('progress', `the auditor could not have all seats of ${name} ${version}`);
  }
  await cluster.during(auditor.stop());
}

/** All servers must vote, and have the same state and the same valid usage record. */
export async function expectOneState(cluster: Cluster, instance: Instance): Promise<void> {
  const { servers } = cluster;
  await instance.need('all servers at one state', () => isOneState({ servers, newestIndex: () => 0 }));
  const texts = (await commonUsageRecord(cluster)).split('\n').slice(0, -1);
  const { broken } = await checkUsage([{ source: 'log', line: 1, texts }], { vendorKey: vendor.publicKey });
  if (broken !== null) throw new Violation('usage', `record ${broken.record} does not hold: ${broken.message}`);
}

async function commonUsageRecord(cluster: Cluster): Promise<string> {
  for (let polls = 0; polls < usagePollsMax; polls++) {
    const files = await Promise.all(cluster.servers.map((server) => usageFilesOf(server)));
    const [record, ...differing] = new Set(files.map((ofServer) => [...ofServer.values()].join('')));
    if (record && differing.length === 0) return record;
    await cluster.run(usagePollMs);
  }
  throw new Violation('usage', 'the servers have different usage records');
}
