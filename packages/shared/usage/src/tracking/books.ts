import type { PolicyLookup } from '@lic/core/internal/policy-text';
import type { UserEvent } from '@lic/protocol/internal/api';
import { policyOf, userKeyUnder } from '../records/policy-of.ts';
import { entryOf } from '../records/seat-records.ts';
import { DirectoryMembers, type MembersRecord } from './directory-members.ts';
import type { Gauge } from './gauge.ts';
import { Gauges } from './gauges.ts';
import { type LostTime, noLostTime } from './lost-time.ts';
import { PolicyHistory } from './policy-history.ts';
import type { Person, RowTotals, Totals, Use } from './totals.ts';
import type { TrackerState } from './tracker-state.ts';

/** Receives the rows of users' histories, each when it ends. */
export type EventListener = (user: string, event: UserEvent) => void;

/** What the parts of a tracker share: the rows, the policy, and where figures go. */
export class Books {
  readonly gauges: Gauges;
  readonly members: DirectoryMembers;
  readonly history: PolicyHistory;
  #policy: PolicyLookup | undefined;
  /** By user and project, under the present policy. Finding a person in the totals is slower. */
  readonly #people = new Map<string, Map<string, Person>>();
  /** Both are undefined before the time of the report, and if the report needs nothing about people. */
  totals: Totals | undefined;
  onEvent: EventListener | undefined;
  /** Selects the people who are counted; by default all. */
  isUser: ((user: string) => boolean) | undefined;
  /** Since the start of the record. */
  lost: LostTime;

  constructor(state: TrackerState) {
    this.gauges = new Gauges(state.gauges);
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
    this.#people.clear();
  }

  changeMembers(record: MembersRecord): void {
    this.members.take(record);
    this.#policy = this.#policy?.with(this.members.lookup);
    this.#people.clear();
  }

  /** The form of a name that is equal for all spellings of a user, under the present policy. */
  readonly userKey = (user: string): string => userKeyUnder(this.#policy, user);

  /** Forgets the people that were looked up. */
  tidy(): void {
    this.#people.clear();
  }

  personOf(gauge: Gauge, user: string, project = ''): Person | undefined {
    const { totals } = this;
    if (totals === undefined || this.isUser?.(user) === false) return undefined;
    const find = (row?: RowTotals) => totals.person({ user, project, groups: this.#policy?.groupsOf(user) ?? [] }, row);
    if (gauge.pool.terms.isNamed === true && gauge.totals !== undefined) {
      gauge.totals.isNamed = true;
      return find(gauge.totals);
    }
    const projects = entryOf(this.#people, user, () => new Map<string, Person>());
    return entryOf(projects, project, find);
  }

  useOf(gauge: Gauge, { user, project }: { readonly user: string; readonly project?: string }): Use | undefined {
    const person = this.personOf(gauge, user, project);
    return person && gauge.totals?.useOf(person);
  }
}
