import { joinLicenses } from '@lic/core';
import type { AdminRequest } from '@lic/protocol';
import type { SeededRandom } from '@lic/testkit';
import { type Feature, keyPair, type LicenseChanges, nextVendor } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import type { AccountAction, ActionKind } from '../faults/fault-kinds.ts';
import { generateFeatures } from '../simulation/plan.ts';
import { type Attribute, displays, generateUse, identityOf } from './identities.ts';
import { generatePolicy, lengthened } from './policies.ts';
import { withNewVersions } from './terms.ts';

export interface OperatorActionsParts {
  readonly servers: readonly ClusterServer[];
  /** Ids of current grants, and of those among them that no client holds any more. */
  readonly standing: () => readonly string[];
  readonly abandoned: () => readonly string[];
  /** The features of the active license. */
  readonly features: () => readonly Feature[];
  /** Those features that have seats of their own. */
  readonly pools: () => readonly Feature[];
  /** The default lease with which the triad formed, ms. */
  readonly leaseMs: number;
  /** The permanent features of the active license, as they were signed. */
  readonly signedFeatures: () => readonly Feature[];
  readonly says: readonly Attribute[];
  /** Signs a license for these servers with other features. */
  readonly sign: (id: string, changes: LicenseChanges) => Promise<string>;
  /** The identity key of a machine that replaces this server; undefined: it can't be replaced now. */
  readonly successorOf: (server: ClusterServer) => Promise<string | undefined>;
}

/** One action: its kind, its server, and the random source for its other details. */
export interface ActionDetails {
  readonly id: number;
  readonly server: ClusterServer;
  readonly random: SeededRandom;
}

/** The share of reloads that try to exchange two servers simultaneously. */
const exchangeShare = 0.15;
/** The shares of reloads that have two license files, and that are dry runs. */
const setShare = 0.4;
const dryRunShare = 0.15;
/** The share of reloads that the vendor's other key signs. */
const keyChangeShare = 0.3;
/** The share of reloads that have new versions. The next reload may go back to the old ones. */
const newVersionShare = 0.4;
/** The share of policies that reach the log in parts. It is small, because every later snapshot has the whole text. */
const longPolicyShare = 0.04;
/** The share of revokes that remove all grants of the holder. */
const removeShare = 0.4;
/** A changed lease is one of these multiples of the first. */
const leaseFactors = [1, 2, 4];
/** The share of lease changes that reach only one server's configuration. */
const singleFileShare = 0.2;
/** The key numbers of two servers that do not exist. */
const unknownServers = [98, 99] as const;
/** The number of client slots that questions can be about. */
const askedSlots = 6;

/** Builds the administrative request for each kind of action. */
export class OperatorActions {
  readonly #parts: OperatorActionsParts;

  constructor(parts: OperatorActionsParts) {
    this.#parts = parts;
  }

  /** Undefined: there is nothing to do. */
  async requestOf(kind: Exclude<ActionKind, AccountAction>, details: ActionDetails): Promise<AdminRequest | undefined> {
    const { id, server, random } = details;
    switch (kind) {
      case 'revoke':
        return this.#revoke(random);
      case 'drain':
      case 'undrain':
        return { verb: kind, server: server.name };
      case 'transfer':
        return random.chance(0.5) ? { verb: 'transfer', to: server.name } : { verb: 'transfer' };
      case 'reload':
        return {
          verb: 'reload',
          license: await this.#license(`license-${id}`, random),
          ...(random.fork('dry run').chance(dryRunShare) ? { dryRun: true } : {}),
        };
      case 'timeAccept':
        return { verb: 'timeAccept' };
      case 'timeReset':
        return { verb: 'timeReset', yes: true };
      case 'repair':
        return { verb: 'repair', server: server.name };
      case 'policy': {
        const text = generatePolicy(random, this.#parts.pools());
        return { verb: 'policyApply', text: random.fork('length').chance(longPolicyShare) ? lengthened(text) : text };
      }
      case 'ask':
        return this.#ask(details);
      case 'lease':
        return this.#changeLease(details);
      case 'exchange': {
        const key = await this.#parts.successorOf(server);
        if (key === undefined) return undefined;
        return { verb: 'reload', license: await this.#parts.sign(`license-${id}`, { keys: { [server.rank]: key } }) };
      }
    }
  }

  /** Edits the configurations, and returns a reload that gives all features the default lease, unless they have it. */
  async #changeLease({ id, server, random }: ActionDetails): Promise<AdminRequest | undefined> {
    const { servers, sign, signedFeatures } = this.#parts;
    const leaseMs = this.#parts.leaseMs * random.pick(leaseFactors);
    for (const one of random.chance(singleFileShare) ? [server] : servers) one.wantedSettings = { leaseMs };
    if (signedFeatures().every(({ leaseSeconds }) => leaseSeconds === undefined)) return undefined;
    const features = signedFeatures().map(({ leaseSeconds: _own, ...feature }) => feature);
    return { verb: 'reload', license: await sign(`license-${id}`, { features }) };
  }

  #revoke(random: SeededRandom): AdminRequest | undefined {
    const abandoned = this.#parts.abandoned();
    const grants = abandoned.length > 0 && random.chance(0.7) ? abandoned : this.#parts.standing();
    if (grants.length === 0) return undefined;
    const grant = random.pick(grants);
    const holder = random.fork('remove').chance(removeShare) ? this.#holderOf(grant) : undefined;
    if (holder !== undefined) return { verb: 'remove', holder, reason: 'an operator takes it for dead' };
    return { verb: 'revoke', grants: [grant], reason: 'an operator says so' };
  }

  /** A request that changes nothing. */
  async #ask({ id, random }: ActionDetails): Promise<AdminRequest> {
    const { features, pools, says } = this.#parts;
    const host = `client-${random.between(1, askedSlots)}`;
    const { user, ...rest } = identityOf(host, says);
    const { name: feature, version } = random.pick(features());
    switch (random.pick(['check', 'check', 'explainPolicy', 'explain', 'explain', 'show', 'reload', 'time'])) {
      case 'check':
        return { verb: 'policyCheck', text: generatePolicy(random, pools()) };
      case 'explainPolicy':
        return { verb: 'policyExplain', user, feature, ...rest, display: random.pick(displays) };
      case 'explain': {
        const { display, releasedAt } = generateUse(random, says);
        const use = {
          ...(display === undefined ? {} : { display }),
          ...(releasedAt === undefined ? {} : { releasedAt }),
        };
        const count = random.between(1, 3);
        return { verb: 'explain', user, host, feature, count, ...use, ...(random.chance(0.3) ? { version } : {}) };
      }
      case 'show':
        return { verb: 'policyShow' };
      case 'reload':
        return { verb: 'reload', license: await this.#license(`license-${id}`, random), dryRun: true };
      default:
        return { verb: 'time' };
    }
  }

  /** The holder of a grant, by session or by user and host, as a running server knows it. */
  #holderOf(id: string): Extract<AdminRequest, { verb: 'remove' }>['holder'] | undefined {
    const up = this.#parts.servers.filter(({ isUp }) => isUp);
    const grant = up.map(({ server }) => server.inspect().ledger.grant(id)).find((one) => one !== undefined);
    if (grant === undefined) return undefined;
    const { session, user, host: at } = grant;
    return id.length % 2 === 0 && session !== '' ? { session } : { user, host: at };
  }

  async #license(id: string, random: SeededRandom): Promise<string> {
    const { servers, sign } = this.#parts;
    const [generated, versions] = [generateFeatures(random), random.fork('versions')];
    const features = versions.chance(newVersionShare) ? withNewVersions(versions, generated) : generated;
    // Sometimes one that exchanges two servers simultaneously, which is refused.
    if (servers.length < 3 || !random.fork('exchange').chance(exchangeShare)) {
      const first = await sign(id, {
        features,
        ...(random.fork('key').chance(keyChangeShare) && { signedBy: nextVendor }),
      });
      const set = random.fork('set');
      // Additional seats of a feature, in a separate license file.
      const more = set.chance(setShare) ? [moreOf(set.pick(features), set.between(1, 2))] : [];
      return more.length === 0 ? first : joinLicenses([first, await sign(`${id}-more`, { features: more })]);
    }
    const [second, third] = await Promise.all(unknownServers.map(keyPair));
    return sign(id, { features, keys: { 2: second?.publicKey ?? '', 3: third?.publicKey ?? '' } });
  }
}

/** The same feature again, with counted seats. */
function moreOf({ overdraft: _overdraft, ...feature }: Feature, count: number): Feature {
  return { ...feature, count };
}
