import type { HostedServer } from '../servers/hosted-server.ts';
import type { FeatureTerms, Servers } from '../servers/servers.ts';
import type { Triad, TriadKind } from '../servers/triad.ts';
import type { Player } from './player.ts';

interface Described {
  readonly name: string;
}

/** A scenario against fake servers, which each player starts for itself. */
export interface FakeScenario extends Described {
  readonly triad?: undefined;
  /** It waits for real time to pass, or starts drivers or many servers, so the short tests leave it out. */
  readonly isSlow?: boolean;
  play(player: Player): Promise<void>;
}

/** A player's view of the triad that all players share. */
export interface Site<Kind extends Servers = Triad> {
  readonly triad: Kind;
  /** The player's own name for a feature, so that players don't compete for seats. */
  feature(name: string): string;
  /** The names that all players have for a feature. */
  features(name: string): readonly string[];
  /** Waits for all players, and then runs `step` once for all of them. */
  together(step: () => Promise<unknown>): Promise<void>;
}

interface OnServers<Kind extends TriadKind | 'hosted', Played extends Servers> extends Described {
  readonly triad: Kind;
  /** What the servers' license has for each player. */
  readonly features: Readonly<Record<string, FeatureTerms>>;
  readonly play: (player: Player, site: Site<Played>) => Promise<void>;
}

/** A scenario against real servers. One that leaves the servers alone can also be played on hosted seats. */
export type TriadScenario = OnServers<'shared', Servers> | OnServers<'exclusive', Triad>;

/** A scenario against a real office and a real hosting process. Its drivers have the key in `ACME_LICENSE_KEY`. */
export type HostedScenario = OnServers<'hosted', HostedServer>;

/** What a result is about. */
export type Subject = Pick<Described, 'name'> & Partial<Described>;

/** What every client has to do. */
export type Scenario = FakeScenario | TriadScenario | HostedScenario;
