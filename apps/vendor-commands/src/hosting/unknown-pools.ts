import { plain, print, printTable } from '@lic/common/src/output/print.ts';
import { type ListedPool, requestPools } from '@lic/hosting/internal';
import { runtime } from '@lic/runtime';
import type { StorageOptions } from './maintenance.ts';
import { mailboxesAt } from './places.ts';

const stateTexts: Record<ListedPool['state'], string> = {
  open: 'open',
  ended: 'ended',
  closed: 'closed',
  movedOut: 'moved out',
};
const officeTexts: Record<ListedPool['office'], string> = {
  known: 'known',
  unknown: 'unknown',
  waiting: 'needs approval',
  unanswered: 'no answer',
};

/** `lic hosting unknown`: lists the pools that do not follow the office. Exits with 1 if an answer is missing. */
export async function unknown(options: StorageOptions): Promise<number> {
  await using mailboxes = await mailboxesAt(options.data);
  const { pools, checked } = await requestPools(mailboxes, runtime);
  const ok = pools.every(({ office }) => office !== 'unanswered');
  if (options.json === true) print(JSON.stringify({ ok, checked, pools }));
  else if (pools.length === 0) print(`Every pool has a matching sale in the office. Pools checked: ${checked}.`);
  else printPools(pools);
  return ok ? 0 : 1;
}

function printPools(pools: readonly ListedPool[]): void {
  const rows = pools.map(({ label, license = '-', licensee = '-', state, office }) => [
    label,
    plain(license),
    plain(licensee),
    stateTexts[state],
    officeTexts[office],
  ]);
  printTable(['LABEL', 'LICENSE', 'LICENSEE', 'POOL', 'SALE'], rows);
  print('');
  for (const advice of new Set(pools.map(adviceFor))) print(plain(advice));
}

function adviceFor({ label, state, office, reason }: ListedPool): string {
  if (reason !== undefined) return `${label}: ${reason}`;
  if (office === 'known') return 'To reopen a closed pool that has a matching sale, run `lic hosting reopen LABEL`.';
  if (state === 'closed' || state === 'movedOut')
    return "To delete the data of a pool that has no matching sale, run `lic hosting erase LABEL`. The pool must already be closed or have moved to the customer's own servers.";
  return 'For each pool that has no matching sale, either re-enter the sale in the office with the original order reference, or close the pool with `lic hosting close LABEL`.';
}
