import { endpointOf } from '@lic/core/internal';
import type { Acceptance, InstalledServer, MachineFacts, Sighting, Situation, Survey } from './facts.ts';
import { install } from './install-steps.ts';
import { canContinue, generationOf, keysOf, listsOf, pendingKeys } from './lineage.ts';
import { planNewLedger } from './plan-new-ledger.ts';
import { advise, type Step } from './steps.ts';

/** What a machine that the vendor's last file names must do next, so that it serves that file. */
export function planReplacement(machine: MachineFacts, acceptance: Acceptance, survey: Survey): Step[] {
  const key = machine.identity.publicKey;
  const knownKeys = keysOf(listsOf(acceptance).flat());
  // All vendors on a machine share its identity key, so the key alone could match another vendor's server.
  const isOfLicense = (vendor: string, keys: readonly string[]): boolean =>
    vendor === acceptance.license.vendor && keys.some((one) => knownKeys.includes(one));
  const own = machine.servers.find(({ license }) => isOfLicense(license.vendor, keysOf(license.servers)));
  const ownKeys = keysOf(own?.license.servers ?? []);
  const isCurrent = ownKeys.includes(key) && canContinue(ownKeys, acceptance);

  const isFirstSetUp = own === undefined && acceptance.earlier.length === 0 && !machine.hasBackup;
  if (isFirstSetUp || (isCurrent && own?.isReplacing === false)) return [{ kind: 'setUpAsUsual' }];

  const situation: Situation = {
    machine,
    acceptance,
    key,
    index: keysOf(acceptance.servers).indexOf(key),
    own,
    keepsLedger: isCurrent && own?.hasLedger === true,
    sightings: [...survey.sightings, ...(own?.sighting === undefined ? [] : [own.sighting])].filter((one) =>
      isOfLicense(one.vendor, [one.key]),
    ),
    busy: survey.busy,
  };
  if (own?.hasLedger === true) {
    const { path, address, sighting } = own;
    if (!isCurrent && own.isRunning) return [advise({ kind: 'stopOwnServer', path, address, isOld: true })];
    if (isCurrent && !own.isRunning) return planRestart(situation, own);
    if (sighting?.role === 'voter' && sighting.hasQuorum) return [{ kind: 'finish', path }];
  }

  const survivor = bestSurvivor(situation);
  return survivor === undefined ? planNewLedger(situation) : planJoin(situation, survivor);
}

/** Starts a stopped server on its ledger, unless that could give its instance a quorum beside another instance. */
function planRestart(situation: Situation, { path, storedInstance }: InstalledServer): Step[] {
  const withLedger = situation.sightings.filter(({ role }) => role !== 'empty');
  const peers = withLedger.filter(({ instance }) => instance === storedInstance?.id);
  const rivals = withLedger.filter((one) => !peers.includes(one));
  const mayCompleteQuorum = storedInstance?.isFounder === true || peers.some(({ role }) => role === 'voter');
  const hasQuorumAlready = peers.some(({ hasQuorum }) => hasQuorum);
  if (!mayCompleteQuorum || hasQuorumAlready) return [{ kind: 'start', path }];

  if (rivals.length === 0) {
    const busy = situation.busy.filter((address) => address !== addressOf(situation.key, situation.acceptance));
    return [busy.length > 0 ? advise({ kind: 'waitingForAnswer', addresses: busy, path }) : { kind: 'start', path }];
  }
  const addresses = rivals.map(({ address }) => address);
  const canJoinRivals = bestSurvivor({ ...situation, sightings: rivals }) !== undefined;
  return [advise({ kind: canJoinRivals ? 'chooseLedger' : 'stopOldServers', addresses })];
}

/** The server whose ledger goes on: one with a quorum, else a voter, and of these the one with the latest file. */
function bestSurvivor({ sightings, acceptance }: Situation): Sighting | undefined {
  // A replaced server without a quorum may have been off for years, so nobody is told to recover from it.
  const isWanted = ({ key, hasQuorum }: Sighting): boolean => hasQuorum || keysOf(acceptance.servers).includes(key);
  return sightings
    .filter((one) => one.role !== 'empty' && isWanted(one) && canContinue(one.inForce, acceptance))
    .sort(
      (a, b) =>
        Number(b.hasQuorum) - Number(a.hasQuorum) ||
        Number(b.role === 'voter') - Number(a.role === 'voter') ||
        generationOf(b.inForce, acceptance) - generationOf(a.inForce, acceptance),
    )[0];
}

/** The triad admits this machine, after a recovery if it has lost its quorum. */
function planJoin(situation: Situation, survivor: Sighting): Step[] {
  const { acceptance, key, index, sightings, machine } = situation;
  const voters = sightings.filter((one) => one.role === 'voter' && survivor.inForce.includes(one.key));
  const isAdmitted = survivor.inForce.includes(key);
  const steps = startToJoin(situation, survivor, voters);

  if (machine.hasBackup && !isAdmitted) steps.push(advise({ kind: 'backupUnused' }));
  steps.push(...adviceOnLostVoters(situation, survivor));
  if (!isAdmitted) {
    const pending = pendingKeys(survivor.inForce, acceptance);
    const staying = keysOf(acceptance.servers).filter((one) => keysOf(voters).includes(one));
    const on = (staying.length > 0 ? staying : [survivor.key]).map((one) => addressOf(one, acceptance));
    steps.push(advise({ kind: 'admit', keys: pending, on }));
  }
  const replaced = acceptance.earlier.findLast((list) => !keysOf(list).includes(key))?.[index];
  const entry = acceptance.license.servers.find((one) => one.key === key);
  if (!isAdmitted && replaced && entry && endpointOf(replaced.address) !== endpointOf(entry.address))
    steps.push(advise({ kind: 'changeAddress', name: entry.name, address: entry.address }));
  return [...steps, advise({ kind: 'waitingToJoin', isAdmitted })];
}

/** What helps a triad that can't change its members, because it has lost voters. */
function adviceOnLostVoters({ sightings, acceptance, own }: Situation, survivor: Sighting): Step[] {
  const { inForce } = survivor;
  const isOfTriad = (one: Sighting): boolean => inForce.includes(one.key) || one.inForce.join() === inForce.join();
  const voters = [...new Set(keysOf(sightings.filter((one) => one.role === 'voter' && isOfTriad(one))))];
  if (!survivor.hasQuorum) {
    // Two voters elect a leader by themselves. A learner has the last copy only if no voter is left.
    const [last = survivor.key, ...further] = voters;
    return further.length > 0 ? [] : [advise({ kind: 'recover', on: addressOf(last, acceptance) })];
  }
  if (own?.hasLedger === true && own.sighting !== undefined && own.sighting.instance !== survivor.instance)
    return [advise({ kind: 'emptyDataDirectory' })];
  const leaving = voters.find((key) => !inForce.includes(key));
  const down = inForce.find(
    (key) => !keysOf(sightings).includes(key) && keysOf(listsOf(acceptance).flat()).includes(key),
  );
  if (own?.sighting?.role !== 'learner' || leaving === undefined || down === undefined) return [];
  return [
    advise({ kind: 'exchangeStalled', leaving: addressOf(leaving, acceptance), down: addressOf(down, acceptance) }),
  ];
}

/** A joining server must know the voters, since any of them may be the leader. Its predecessor hands control over. */
function startToJoin(situation: Situation, survivor: Sighting, voters: readonly Sighting[]): Step[] {
  const { acceptance, key, index, own, keepsLedger } = situation;
  const peers = keysOf(voters).filter((one) => one !== survivor.inForce[index]);
  const knowsPeers = (keys: readonly string[]): boolean => peers.every((one) => keys.includes(one));
  const ownKeys = keysOf(own?.license.servers ?? []);
  if (keepsLedger || (own?.isRunning === true && ownKeys.includes(key) && knowsPeers(ownKeys))) return [];

  const isAdmitted = survivor.inForce.includes(key);
  if (!knowsPeers(keysOf(acceptance.servers))) return isAdmitted ? install(situation, survivor.licenseText) : [];
  // Without a quorum, the last survivor may yet be replaced too, and a running server could not follow that file.
  return isAdmitted || survivor.hasQuorum ? install(situation, acceptance.licenseText) : [];
}

/** The latest address that the vendor has for a key. */
function addressOf(key: string, acceptance: Acceptance): string {
  const member = listsOf(acceptance)
    .flat()
    .findLast((one) => one.key === key);
  if (member === undefined)
    throw new Error(`The server key ${key} is not listed in any of the customer's license files.`);
  return member.address;
}
