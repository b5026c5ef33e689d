import { LabTriad, type LabTriadParts, serverNames } from '../../apps/server/e2e/lab-triad.ts';
import { NetworkLab } from '../../apps/server/e2e/network-lab.ts';
import { readVendorKey } from '../../apps/server/src/keys/key-files.ts';
import { TemporaryFolder } from '../../apps/server/src/testing/temporary-folder.ts';
import { Desks, type DesksParts } from './desks/desks.ts';
import { LogArchive } from './judge/log-archive.ts';
import { Nemesis } from './nemesis/nemesis.ts';
import { LabDisks } from './servers/lab-disks.ts';

/** Options of a lab. */
export interface LabParts
  extends Pick<LabTriadParts, 'settings'>,
    Pick<DesksParts, 'names' | 'seed' | 'features' | 'clients' | 'pace' | 'writes'> {
  /** Features of the license. Default: those that products ask for. */
  readonly licensed?: readonly object[];
  /** The size of each server's disk. */
  readonly diskBytes?: number;
  /**
   * The command that runs `lic`, and Node options for the clients. `folder` is for files that are removed with the lab.
   * Default: the usual command and no options.
   */
  readonly programs?: (
    folder: string,
  ) => Promise<{ readonly lic?: readonly string[]; readonly node?: readonly string[] }>;
  readonly say: (what: string) => void;
}

/** Three real servers, their running products, and the nemesis that injects faults. */
export interface Lab {
  readonly folder: string;
  readonly triad: LabTriad;
  readonly desks: Desks;
  readonly logs: LogArchive;
  readonly nemesis: Nemesis;
}

/** Starts a lab, runs a scenario in it, and removes everything that the lab has created on this machine. */
export async function inLab<Found>(parts: LabParts, scenario: (lab: Lab) => Promise<Found>): Promise<Found> {
  const { names, features, licensed = features, settings = {}, diskBytes, programs, say, ...clients } = parts;
  using lab = new NetworkLab([...serverNames, ...names]);
  using disks = new LabDisks(diskBytes);
  await using temporary = await TemporaryFolder.make();
  const { path: folder } = temporary;
  const { lic, node = [] } = (await programs?.(folder)) ?? {};
  await using triad = await LabTriad.start({
    lab,
    features: licensed,
    dataOf: (name) => disks.dataOf(name),
    settings,
    start: () => (lic === undefined ? {} : { lic }),
  });
  const logs = new LogArchive(disks, clients.writes === 'notes');
  const vendorKey = await readVendorKey(triad.vendorKey);
  const desks = new Desks({ ...clients, lab, names, features, folder, node, servers: triad.addresses, vendorKey });
  desks.startAll();
  return await scenario({ folder, triad, desks, logs, nemesis: new Nemesis({ lab, triad, desks, disks, logs, say }) });
}
