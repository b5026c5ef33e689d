import { type LocalCluster, startLocalCluster } from '@lic/consensus-etcd/local-cluster';
import { errorMessage } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { NetworkLab } from '@lic/support/network-lab';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { type ServersOptions, serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { LogArchive } from './checker/log-archive.ts';
import { ClientHosts, type ClientHostsParts } from './clients/client-processes.ts';
import { Nemesis } from './nemesis/nemesis.ts';
import { LabDisks } from './servers/lab-disks.ts';

/** Options of a lab. */
export interface LabParts
  extends Pick<ServersOptions, 'settings' | 'scheme' | 'lab' | 'dataOf'>,
    Pick<ClientHostsParts, 'names' | 'seed' | 'features' | 'clients' | 'workload' | 'writes'> {
  /** Features of the license. Default: those that products ask for. */
  readonly licensed?: readonly object[];
  /** Default: `raft`. */
  readonly engine?: 'raft' | 'etcd';
  /**
   * The command that runs `lic`, and Node options for the clients. `directory` is for files that are removed with the
   * lab. Default: the usual command and no options.
   */
  readonly programs?: (
    directory: string,
  ) => Promise<{ readonly lic?: readonly string[]; readonly node?: readonly string[] }>;
}

/** Options of {@link withNemesis}. */
export interface NemesisLabParts extends LabParts {
  /** The size of each server's disk. */
  readonly diskBytes?: number;
  readonly say: (what: string) => void;
}

/** Three real servers and their running clients. */
export interface Lab {
  readonly directory: string;
  readonly triad: TriadUnderTest;
  readonly clientHosts: ClientHosts;
  readonly logs: LogArchive;
  readonly etcd: LocalCluster | undefined;
}

/** Starts a lab, runs a scenario in it, and removes everything that the lab has created on this machine. */
export async function inLab<Found>(parts: LabParts, scenario: (lab: Lab) => Promise<Found>): Promise<Found> {
  const { lab, dataOf, scheme = 'tcp', licensed: features = parts.features } = parts;
  await using temporary = await TemporaryDirectory.make();
  const { path: directory } = temporary;
  const { lic, node } = (await parts.programs?.(directory)) ?? {};
  await using etcd = parts.engine === 'etcd' ? await startLocalCluster({ runtime }) : undefined;
  const consensus = etcd && { kind: 'etcd', endpoints: etcd.endpoints };
  const settings = { profile: 'lan', ...parts.settings, consensus };
  const commandOf = () => lic;
  await using triad = await TriadUnderTest.startServers({ lab, dataOf, commandOf, features, scheme, settings });
  await using clientHosts = new ClientHosts({
    ...parts,
    directory,
    node,
    servers: triad.addresses(scheme),
    vendorKey: triad.vendorKey,
  });
  for (const name of clientHosts.names) clientHosts.start(name);
  try {
    return await scenario({
      directory,
      triad,
      clientHosts,
      etcd,
      logs: new LogArchive(triad, parts.writes === 'notes'),
    });
  } catch (cause) {
    throw new Error(`${errorMessage(cause)}\n${await triad.logs()}`, { cause });
  }
}

/**
 * {@link inLab} with a network namespace for each host and a disk for each server, which a nemesis can break. Needs
 * root.
 */
export async function withNemesis<Found>(
  { diskBytes, say, ...parts }: NemesisLabParts,
  scenario: (lab: Lab, nemesis: Nemesis) => Promise<Found>,
): Promise<Found> {
  using lab = new NetworkLab([...serverNames, ...parts.names]);
  using disks = new LabDisks(diskBytes);
  return await inLab({ ...parts, lab, dataOf: (name) => disks.dataOf(name) }, (running) =>
    scenario(running, new Nemesis({ ...running, lab, disks, say })),
  );
}
