import type { LogDisk } from '@lic/consensus/internal/testing';
import type { SeededRandom } from '@lic/testkit';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import type { FaultChoice, FaultInjector, FaultTools, Injected } from './fault.ts';
import type { DiskLoss } from './fault-tracker.ts';
import { crashInChange, killServer, someLoss } from './process-faults.ts';

type DiskFault =
  | 'stall'
  | 'diskFull'
  | 'diskFailed'
  | 'diskReadOnly'
  | 'noHandles'
  | 'diskLost'
  | 'diskRolledBack'
  | 'diskDamaged'
  | 'snapshotDamaged';

/** Older copies of disks, which a fault restores or a check reads. */
export class DiskCopies {
  /** The contents of a disk when it was lost. Acknowledgements of these contents may still be in flight. */
  readonly lost = new Map<ClusterServer, LogDisk>();
  /** Keyed by the number of the fault that will restore it. */
  readonly old = new Map<number, { readonly server: ClusterServer; readonly disk: LogDisk }>();
}

/** Faults of disks. */
export function diskFaults(tools: FaultTools, copies: DiskCopies): Record<DiskFault, FaultInjector> {
  const { tracker } = tools;
  /** Kills the process, changes its disk, and starts the next process. */
  const take = (
    { random }: FaultChoice,
    { server, how, change }: { readonly server: ClusterServer; readonly how: DiskLoss; readonly change: () => void },
  ): Injected | undefined => {
    if (!tracker.mayLoseDisk(server)) return undefined;
    const boot = killServer(tools, server, { random });
    copies.lost.set(server, server.disk.clone());
    change();
    tracker.withLostDisk.set(server, how);
    return {
      what: `the disk of ${server.name}`,
      disturbs: { hosts: [server.name] },
      undo: boot,
      // A server may crash during the membership change that readmits this one.
      ...(random.chance(0.3) ? { followedBy: crashInChange(tools, random) } : {}),
    };
  };
  /**
   * A store that has failed works again only after a restart or a repair. So it must not fail before the triad has
   * formed.
   */
  const restart = (server: ClusterServer, random: SeededRandom): void => {
    const isRestarted = random.chance(0.5) || server.state === 'forming';
    if (server.isUp && isRestarted) killServer(tools, server, { random })();
  };
  return {
    stall: ({ server }) => ({
      what: `the disk of ${server.name}`,
      disturbs: { hosts: [server.name] },
      undo: server.disk.stall(),
    }),
    diskFull: ({ server, random }) => {
      server.disk.isFull = true;
      // Allocated space can be overwritten on a full disk, but some file systems refuse that, too.
      if (random.chance(0.5)) server.disk.failNext('STORE_FULL');
      return {
        what: `the disk of ${server.name}`,
        disturbs: { hosts: [server.name] },
        undo: () => {
          server.disk.isFull = false;
        },
      };
    },
    diskFailed: ({ server, random }) => {
      if (!server.isUp) return undefined;
      server.disk.failNext('STORE_FAILED', someLoss(random));
      return {
        what: `the disk of ${server.name}`,
        disturbs: { hosts: [server.name] },
        undo: () => {
          server.disk.forgetFailures();
          restart(server, random);
        },
      };
    },
    diskReadOnly: ({ server, random }) => {
      server.disk.faults.isReadOnly = true;
      return {
        what: `the disk of ${server.name}`,
        disturbs: { hosts: [server.name] },
        undo: () => {
          server.disk.faults.isReadOnly = false;
          restart(server, random);
        },
      };
    },
    noHandles: ({ server, random }) => {
      server.disk.faults.hasNoHandles = true;
      return {
        what: server.name,
        disturbs: { hosts: [server.name] },
        undo: () => {
          server.disk.faults.hasNoHandles = false;
          restart(server, random);
        },
      };
    },
    diskLost: (choice) => {
      const { server } = choice;
      return take(choice, { server, how: 'diskLost', change: () => server.disk.wipe() });
    },
    diskRolledBack: (choice) => {
      const copy = copies.old.get(choice.id);
      if (copy === undefined) return undefined;
      const { server, disk } = copy;
      return take(choice, { server, how: 'diskRolledBack', change: () => server.disk.rollback(disk) });
    },
    diskDamaged: (choice) => {
      const { server } = choice;
      if (!server.disk.isDamageable) return undefined;
      return take(choice, { server, how: 'diskDamaged', change: () => void server.disk.damage() });
    },
    snapshotDamaged: (choice) => {
      const { server } = choice;
      return take(choice, { server, how: 'diskDamaged', change: () => void server.disk.damageSnapshot() });
    },
  };
}
