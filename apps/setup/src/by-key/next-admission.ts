import { type LicenseServer, parseLicense, splitLicenses } from '@lic/core';
import type { ServerAnswer } from '@lic/vendor';

/** What a running triad has in effect. */
export interface InForce {
  readonly servers: readonly LicenseServer[];
  /** The identity keys of those servers that have a vote. Default: all. */
  readonly voters?: readonly string[] | undefined;
  /** The identity keys of those servers that don't answer. Default: none. */
  readonly unreachable?: readonly string[] | undefined;
}

/** A server of the vendor's last file. */
export type Newcomer = Pick<LicenseServer, 'address' | 'key'>;

/**
 * Why a key can't be admitted:
 *
 * - `unknownKey`: the vendor's last file does not name it.
 * - `singleServer`: a single server is in the active license or in that file, and no single server admits another.
 * - `newTriad`: that file has none of the current servers, and no file leads there.
 * - `severalAtOnce`: that file has several new servers, and the service offers none in between.
 */
export type AdmissionRefusal = 'unknownKey' | 'singleServer' | 'newTriad' | 'severalAtOnce';

/** What `lic license admit` does next. `remaining` has the servers that must be admitted afterwards. */
export type Admission =
  | {
      readonly kind: 'load';
      /** The text of the file. Its signatures are not verified yet. */
      readonly license: string;
      readonly leaves: LicenseServer;
      readonly joins: LicenseServer;
      /** A voter that does not answer. The servers load the file, but can't finish the change without that voter. */
      readonly down: LicenseServer | undefined;
      readonly remaining: readonly Newcomer[];
    }
  | { readonly kind: 'alreadyIn'; readonly server: LicenseServer; readonly remaining: readonly Newcomer[] }
  | { readonly kind: 'admitFirst'; readonly server: Newcomer }
  // The previous change of members is unfinished: this server has no vote yet.
  | { readonly kind: 'wait'; readonly server: LicenseServer }
  | { readonly kind: 'refused'; readonly reason: AdmissionRefusal };

/**
 * Decides how a triad admits the server with this identity key. Pure.
 *
 * @param answer The answer to a pull with `inForce`, and with `joining: key`. Without `joining`, the vendor offers its
 * files only in the order of their issue, which fails if an earlier newcomer can't join.
 */
export function nextAdmission(inForce: InForce, answer: ServerAnswer<'pull'>, key: string): Admission {
  const { servers } = inForce;
  const last = answer.replaced?.servers ?? serversIn(answer.license);
  const newcomers = without(last, servers);
  const remaining = newcomers.filter((one) => one.key !== key);

  const present = servers.find((one) => one.key === key);
  if (!last.some((one) => one.key === key) && present === undefined) return { kind: 'refused', reason: 'unknownKey' };
  if (servers.length === 1 && newcomers.length > 0) return { kind: 'refused', reason: 'singleServer' };
  if (present !== undefined) return { kind: 'alreadyIn', server: present, remaining };
  if (last.length === 1) return { kind: 'refused', reason: 'singleServer' };

  // The service offers no `next` to the servers of a former sale. The last file will do if only one server changes.
  const license = answer.next ?? answer.license;
  const offered = serversIn(license);
  const [joins, ...more] = without(offered, servers);
  const [leaves] = without(servers, offered);
  const isOneStep = joins !== undefined && leaves !== undefined && more.length === 0;
  if (!isOneStep || (answer.replaced !== undefined && answer.next === undefined))
    return { kind: 'refused', reason: newcomers.length === last.length ? 'newTriad' : 'severalAtOnce' };
  if (joins.key !== key) return { kind: 'admitFirst', server: joins };

  const { unjoined, down } = obstaclesTo(leaves, inForce);
  // A server that the vendor has replaced is not worth waiting for.
  const obstacle = unjoined ?? down;
  const successor = obstacle && remaining.find((one) => one === last[obstacle.rank - 1]);
  if (successor !== undefined) return { kind: 'admitFirst', server: successor };
  if (unjoined !== undefined) return { kind: 'wait', server: unjoined };
  return { kind: 'load', license, leaves, joins, down, remaining };
}

interface Obstacles {
  readonly unjoined?: LicenseServer | undefined;
  readonly down?: LicenseServer | undefined;
}

/** What keeps a server from leaving now (guarantee M4 Members). One without a vote may always leave. */
function obstaclesTo(leaves: LicenseServer, inForce: InForce): Obstacles {
  const { servers, voters = servers.map(({ key }) => key), unreachable = [] } = inForce;
  if (!voters.includes(leaves.key)) return {};
  return {
    unjoined: servers.find(({ key }) => !voters.includes(key)),
    down: servers.find(({ key }) => key !== leaves.key && unreachable.includes(key)),
  };
}

function serversIn(file: string): readonly LicenseServer[] {
  // All licenses of a file have the same servers.
  return splitLicenses(file)
    .slice(0, 1)
    .flatMap((text) => parseLicense(text).servers);
}

function without<Server extends Newcomer>(servers: readonly Server[], others: readonly Newcomer[]): Server[] {
  return servers.filter(({ key }) => !others.some((other) => other.key === key));
}
