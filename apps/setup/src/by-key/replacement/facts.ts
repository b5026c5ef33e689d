// What the plans of `lic setup` are made from, on a machine that replaces a server of an issued license.

import type { License, ServerIdentity } from '@lic/core';
import type { StoredInstance } from '@lic/server/src/backup/stored-instance.ts';

/** A server of a license file. */
export interface Member {
  readonly address: string;
  readonly key: string;
}

/** A server that has answered. */
export interface Sighting {
  /** The address at which it was asked. */
  readonly address: string;
  readonly key: string;
  readonly vendor: string;
  /** An `empty` server has no ledger. A `learner` has one, but no vote. */
  readonly role: 'empty' | 'learner' | 'voter';
  /** The id of its triad instance. A recovery begins a new one. */
  readonly instance: string | null;
  readonly hasQuorum: boolean;
  /** The identity keys of its license, by rank. The license of an empty server is its file. */
  readonly inForce: readonly string[];
  readonly licenseText: string;
}

/** The answers from a list of addresses. */
export interface Survey {
  readonly sightings: readonly Sighting[];
  /** The addresses that accept connections, but have not answered. */
  readonly busy: readonly string[];
}

/** A server that is configured on this machine. */
export interface InstalledServer {
  /** The path of its configuration. */
  readonly path: string;
  /** The address at which this machine reaches it. */
  readonly address: string;
  readonly license: License;
  readonly licenseText: string;
  /** Whether its data directory has a ledger. */
  readonly hasLedger: boolean;
  readonly storedInstance: StoredInstance | undefined;
  /** A restore has not finished, so its data directory may have a part of a backup. */
  readonly isHalfRestored: boolean;
  /** `lic setup` has saved its data as a single server, and has yet to restore that for the new servers. */
  readonly hasSavedData: boolean;
  /** Where its log is. Only a running server can read the log of a plug-in engine. */
  readonly logPlace: 'disk' | 'etcd' | 'plugIn';
  /** An earlier `lic setup` has configured it in place of another server, and has not seen it get a vote. */
  readonly isReplacing: boolean;
  readonly isRunning: boolean;
  readonly sighting: Sighting | undefined;
}

/** What this machine has. */
export interface MachineFacts {
  /** The identity with which it speaks to this vendor. */
  readonly identity: ServerIdentity;
  /** The servers of all vendors. */
  readonly servers: readonly InstalledServer[];
  /** The servers are services, which `lic setup` can stop. */
  readonly isService: boolean;
  /** The administrator has given `--backup`. */
  readonly hasBackup: boolean;
  /** The administrator has given `--yes`, so a ledger may begin without the data of the old one. */
  readonly isLossConfirmed: boolean;
}

/** The vendor's answer to a machine that its last file names. */
export interface Acceptance {
  readonly customer: string;
  readonly vendorKey: string;
  readonly license: License;
  readonly licenseText: string;
  /** The servers of the last file, by rank. */
  readonly servers: readonly Member[];
  /** The servers of the customer's earlier files, oldest first. */
  readonly earlier: readonly (readonly Member[])[];
  /** The addresses of the machines that the vendor has yet to accept. */
  readonly awaited: readonly string[];
}

/** The facts, reduced to this license. */
export interface Situation {
  readonly machine: MachineFacts;
  readonly acceptance: Acceptance;
  /** This machine's identity key, and its index in the last file. */
  readonly key: string;
  readonly index: number;
  readonly own: InstalledServer | undefined;
  /** The ledger of `own` can go on under the last file. */
  readonly keepsLedger: boolean;
  /** The present and former servers of this license that answer, including this machine's. */
  readonly sightings: readonly Sighting[];
  readonly busy: readonly string[];
}
