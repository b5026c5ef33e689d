import { signal } from '@preact/signals';
import { type Query, queryText } from '../api/endpoint.ts';

export type ViewName =
  | 'overview'
  | 'seats'
  | 'holders'
  | 'usage'
  | 'license'
  | 'policy'
  | 'groups'
  | 'keys'
  | 'servers'
  | 'administrators'
  | 'audit'
  | PageName;
/** Views that are not in the menu. The pages of a user and of a feature have the parameter `name`. */
export type PageName = 'search' | 'user' | 'feature';

/** The part of the URL after `#/`. It includes the filters, so a shared link shows the same view. */
export const route = signal(readAddress());

export const linkTo = (view: ViewName, query: Query = {}): string => `#/${view}${queryText(query)}`;

/** Changes parameters of this view, without a new entry in the browser's history. */
export function setParameters(changes: Query): void {
  const { view, parameters } = route.value;
  history.replaceState(null, '', `#/${view}${queryText({ ...parameters, ...changes })}`);
  updateRoute();
}

export function goTo(view: ViewName, query?: Query): void {
  history.pushState(null, '', linkTo(view, query));
  updateRoute();
}

export function followAddress(): void {
  addEventListener('hashchange', updateRoute);
}

/** Reads the address again, after a change that fires no event. */
export function updateRoute(): void {
  route.value = readAddress();
}

function readAddress(): { readonly view: string; readonly parameters: Readonly<Record<string, string>> } {
  const [, view = 'overview', query] = /^#\/(\w+)(\?.*)?$/.exec(location.hash) ?? [];
  return { view, parameters: Object.fromEntries(new URLSearchParams(query)) };
}
