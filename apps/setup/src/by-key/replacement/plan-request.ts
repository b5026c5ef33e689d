import { checkServerIdentity, type License, type ServerIdentity } from '@lic/core';
import { endpointOf } from '@lic/core/internal';
import { isLicError } from '@lic/interfaces';
import type { ServerAnswer } from '@lic/vendor';
import type { OwnRank } from '../own-rank.ts';
import { hasDataToCarry } from './data-source.ts';
import type { MachineFacts, Sighting, Survey } from './facts.ts';
import { keysOf } from './lineage.ts';
import { advise, type Step } from './steps.ts';

type Sale = Pick<ServerAnswer<'sale'>, 'vendor' | 'servers' | 'identities'>;

/** Whether a license names this identity key, but binds it to another machine. */
export function isBoundElsewhere(license: License, identity: ServerIdentity): boolean {
  try {
    checkServerIdentity(license, identity);
    return false;
  } catch (error) {
    return isLicError(error, 'HOST_ID_MISMATCH');
  }
}

/**
 * Replaces an identity key that can't serve here. A copy that kept the key would also hide from the original that it
 * was replaced. Returns no steps if the key is good.
 *
 * @param named The vendor's last license, if that names this machine's key.
 */
export function planNewIdentity(machine: MachineFacts, vendor: string, named: License | undefined): Step[] {
  const { identity } = machine;
  const own = machine.servers.find(({ license }) => license.vendor === vendor);
  const license = named ?? own?.license;
  if (license === undefined) return [];
  // The vendor has put another machine in the place of this one before it could join, and has revoked its key.
  const wasDropped =
    named === undefined &&
    own?.isReplacing === true &&
    license.servers.length > 1 &&
    keysOf(license.servers).includes(identity.publicKey);
  if (!wasDropped && !isBoundElsewhere(license, identity)) return [];
  // The service of a copy fails and restarts in a loop.
  const stop: Step[] = own !== undefined && machine.isService ? [{ kind: 'stopService', path: own.path }] : [];
  return [...stop, { kind: 'renewIdentity' }];
}

/** Says what the request will cost, and then sends it. `survey` has the answers from the wanted addresses. */
export function planRequest(
  machine: MachineFacts,
  { sale, wanted, survey }: { readonly sale: Sale; readonly wanted: OwnRank; readonly survey: Survey },
): Step[] {
  const { hasBackup } = machine;
  const identity = advise({ kind: 'identity', key: machine.identity.publicKey });
  if (sale.servers.length === 1)
    return [...adviceOnSingleServer(machine, sale, wanted), identity, { kind: 'askVendor', silentRanks: undefined }];

  const silentRanks: number[] = [];
  const survivors: Sighting[] = [];
  for (const [at, address] of wanted.servers.entries()) {
    if (at + 1 === wanted.rank) continue;
    const seen = survey.sightings.find((one) => endpointOf(one.address) === endpointOf(address) && isOfSale(one, sale));
    if (seen === undefined && !survey.busy.includes(address)) silentRanks.push(at + 1);
    if (seen !== undefined && seen.role !== 'empty') survivors.push(seen);
  }

  const steps = [identity];
  const [survivor, ...further] = survivors;
  if (survivor === undefined) steps.push(advise({ kind: 'newLedger', after: 'triad', hasBackup }));
  // A recovery needs no vendor, and users get their seats back while the request waits.
  else if (further.length === 0 && !survivor.hasQuorum) steps.push(advise({ kind: 'recover', on: survivor.address }));
  return [...steps, { kind: 'askVendor', silentRanks }];
}

/** Says whether the data of a single server is carried over. */
function adviceOnSingleServer({ servers, hasBackup }: MachineFacts, sale: Sale, wanted: OwnRank): Step[] {
  const own = servers.find(
    ({ license }) => keysOf(license.servers).join() === sale.identities.join() && license.vendor === sale.vendor,
  );
  const here = wanted.servers[wanted.rank - 1];
  const there = wanted.servers.find((one) => one !== here && sale.servers.map(endpointOf).includes(endpointOf(one)));
  if (own?.logPlace === 'plugIn') return [advise({ kind: 'leavePlugInLog' })];
  const from = own !== undefined && hasDataToCarry(own) ? here : there;
  if (from === undefined) return [advise({ kind: 'newLedger', after: 'singleServer', hasBackup })];
  const carriesOver = advise({ kind: 'carriesOver', from });
  return own?.logPlace === 'etcd' ? [carriesOver, advise({ kind: 'leavesEtcd' })] : [carriesOver];
}

function isOfSale({ vendor, key }: Sighting, sale: Sale): boolean {
  return vendor === sale.vendor && sale.identities.includes(key);
}
