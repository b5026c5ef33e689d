import type { Query } from '../api/endpoint.ts';
import { connection } from '../page/connection.ts';
import { linkTo, type ViewName } from '../page/route.ts';
import type { Parent } from './blocks.tsx';

/** Everything in these views needs the role `viewer`. */
const viewsForViewers: readonly ViewName[] = ['usage', 'policy', 'groups', 'administrators', 'audit'];

/** Whether to offer a view. A visitor without a role is offered all of them, since each then asks for a sign-in. */
export function isOffered(view: ViewName): boolean {
  return connection.session.value?.me.role !== 'helpdesk' || !viewsForViewers.includes(view);
}

/** A link to a view, or nothing if the user's role can't open it. */
export function ViewLink({ view, query, children }: Parent & { readonly view: ViewName; readonly query?: Query }) {
  return isOffered(view) ? <a href={linkTo(view, query)}>{children}</a> : null;
}
