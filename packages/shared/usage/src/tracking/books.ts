import type { PolicyLookup } from '@lic/core/internal/policy-text';
import type { UserEvent } from '@lic/protocol/internal/api';
import { policyOf, userKeyUnder } from '../records/policy-of.ts';
import { entryOf } from '../records/seat-records.ts';
import { DirectoryMembers, type MembersRecord } from './directory-members.ts';
import type { FeatureScope } from './feature-scope.ts';
import type { Gauge } from './gauge.ts';
import { Gauges } from './gauges.ts';
import { type LostTime, noLostTime } from './lost-time.ts';
import { PolicyHistory } from './policy-history.ts';
import type { Person, Totals, Use } from './totals.ts';
import type { TrackerState } from './tracker-state.ts';

/** Receives the rows of users' histories, each when it ends. */
export type EventListener = (user: string, event: UserEvent) => void;

/** What the parts of a tracker share: the rows, the policy, and where figures go. */
export class Books {
  readonly gauges: Gauges;
  readonly members: DirectoryMembers;
  readonly history: PolicyHistory;
  #policy: PolicyLookup | undefined;
  /** The groups of each user under the present policy, which takes longer to ask. */
  readonly #groups = new Map<string, readonly string[]>();
  /** Both are undefined before the time of the report, and if the report needs nothing about people. */
  totals: Totals | undefined;
  onEvent: EventListener | undefined;
  /** Selects the people who are followed; by default all. */
  readonly isUser: ((user: string) => boolean) | undefined;
  readonly scope: FeatureScope;
  /** Since the start of the record. */
  lost: LostTime;

  constructor(state: TrackerState, { isUser, scope }: Partial<Pick<Books, 'isUser' | 'scope'>>) {
    this.isUser = isUser;
    this.scope = scope;
    this.gauges = new Gauges(state.gauges, scope);
    this.members = new DirectoryMembers(state.members);
    this.lost = state.lost ?? noLostTime;
    this.history = new PolicyHistory(state);
    this.setPolicy(state.policy);
  }

  get policy(): PolicyLookup | undefined {
    return this.#policy;
  }

  setPolicy(text: string | undefined): void {
    this.#policy = policyOf(text)?.with(this.members.lookup);
    this.#groups.clear();
  }

  changeMembers(record: MembersRecord): void {
    this.members.take(record);
    this.#policy = this.#policy?.with(this.members.lookup);
    this.#groups.clear();
  }

  /** The form of a name that is equal for all spellings of a user, under the present policy. */
  readonly userKey = (user: string): string => userKeyUnder(this.#policy, user);

  /** Forgets the groups that were looked up. */
  tidy(): void {
    this.#groups.clear();
  }

  personOf(gauge: Gauge, user: string, project = ''): Person | undefined {
    const { totals } = this;
    if (totals === undefined || this.isUser?.(user) === false) return undefined;
    const groups = entryOf(this.#groups, user, () => this.#policy?.groupsOf(user) ?? []);
    const namedRow = gauge.pool.terms.isNamed === true ? gauge.totals : undefined;
    if (namedRow !== undefined) namedRow.isNamed = true;
    return totals.person({ user, project, groups }, namedRow);
  }

  useOf(gauge: Gauge, { user, project }: { readonly user: string; readonly project?: string }): Use | undefined {
    const person = this.personOf(gauge, user, project);
    return person && gauge.totals?.useOf(person);
  }
}
