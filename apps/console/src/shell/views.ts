import type { StatusEvent } from '@lic/http-api/internal';
import type { FunctionComponent } from 'preact';
import { isHosted } from '../page/connection.ts';
import type { PageName, ViewName } from '../page/route.ts';
import { AdministratorsView } from '../views/administrators/administrators-view.tsx';
import { AuditView } from '../views/audit/audit-view.tsx';
import { FeatureView } from '../views/feature/feature-view.tsx';
import { GroupsView } from '../views/groups/groups-view.tsx';
import { HoldersView } from '../views/holders/holders-view.tsx';
import { KeysView } from '../views/keys/keys-view.tsx';
import { LicenseView } from '../views/license/license-view.tsx';
import { OverviewView } from '../views/overview/overview-view.tsx';
import { PolicyView } from '../views/policy/policy-view.tsx';
import { SearchView } from '../views/search/search-view.tsx';
import { SeatsView } from '../views/seats/seats-view.tsx';
import { ServersView } from '../views/servers/servers-view.tsx';
import { UsageView } from '../views/usage/usage-view.tsx';
import { UserView } from '../views/user/user-view.tsx';

export interface View<Name extends ViewName = ViewName> {
  readonly name: Name;
  /** In the menu, and in the title of the tab. */
  readonly label: string;
  /** Without one, the parameter `name` is the heading. */
  readonly heading?: string;
  readonly Content: FunctionComponent<{ readonly status: StatusEvent }>;
}

type MenuView = View<Exclude<ViewName, PageName>>;

/** The views, with the most common questions first. */
const views: readonly [MenuView, ...MenuView[]] = [
  { name: 'overview', label: 'Overview', heading: 'Overview', Content: OverviewView },
  { name: 'seats', label: 'Seats', heading: 'Seats', Content: SeatsView },
  { name: 'holders', label: 'Holders', heading: 'Holders', Content: HoldersView },
  { name: 'usage', label: 'Usage', heading: 'Usage and advice', Content: UsageView },
  { name: 'license', label: 'License', heading: 'License', Content: LicenseView },
  { name: 'policy', label: 'Policy', heading: 'Policy', Content: PolicyView },
  { name: 'groups', label: 'Groups', heading: 'Groups', Content: GroupsView },
  { name: 'keys', label: 'Personal keys', heading: 'Personal keys', Content: KeysView },
  { name: 'servers', label: 'Servers', heading: 'Servers', Content: ServersView },
  { name: 'administrators', label: 'Administrators', heading: 'Administrators', Content: AdministratorsView },
  { name: 'audit', label: 'Audit', heading: 'Audit trail', Content: AuditView },
];

const pages: readonly View[] = [
  { name: 'search', label: 'Search', heading: 'Search', Content: SearchView },
  { name: 'user', label: 'User', Content: UserView },
  { name: 'feature', label: 'Feature', Content: FeatureView },
];

/** The views of the menu. A hosted customer has no servers, and only hosted seats have personal keys. */
export const menu = (): readonly MenuView[] => views.filter(({ name }) => name !== (isHosted() ? 'servers' : 'keys'));

/** An unknown name leads to the overview. */
export const viewNamed = (name: string): View => [...menu(), ...pages].find((view) => view.name === name) ?? views[0];
