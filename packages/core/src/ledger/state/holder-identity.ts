import { holderFieldsVersion } from '../contract/ledger-versions.ts';
import type { HolderView } from '../contract/views.ts';

/**
 * Whom seats or units are for. A session is the identity of all its requests that name no user, project or label, so
 * their records store none.
 */
export interface HolderIdentity {
  readonly user: string;
  /** The session's host and product. */
  readonly host: string;
  readonly product: string;
  /** '' if there is none. */
  readonly project: string;
  /** The session's own user, if that is not `user`. */
  readonly via?: string | undefined;
  readonly label?: string | undefined;
}

/** A grant, a queue entry or a request. Read its names with {@link identityOf}. */
export interface Identified {
  readonly session: HolderIdentity;
  /** Set only if the request named a user, a project or a label. */
  readonly holder?: HolderIdentity | undefined;
}

/** What a checkout or a consumption says about its holder. */
export interface HolderFields {
  readonly user?: string | undefined;
  readonly project?: string | undefined;
  readonly label?: string | undefined;
}

export function identityOf({ session, holder }: Identified): HolderIdentity {
  return holder ?? session;
}

/** The holder that a request of the session names; undefined if it names none. */
export function namedHolder(session: HolderIdentity, fields: HolderFields): HolderIdentity | undefined {
  if ((fields.user ?? fields.project ?? fields.label) === undefined) return undefined;
  const { user = session.user, project = session.project, label } = fields;
  const via = user === session.user ? undefined : session.user;
  return { user, host: session.host, product: session.product, project, via, label };
}

/** Like {@link namedHolder}, but earlier ledger versions ignore the fields. */
export function holderFor(
  { version }: { readonly version: number },
  session: HolderIdentity,
  fields: HolderFields,
): HolderIdentity | undefined {
  return version < holderFieldsVersion ? undefined : namedHolder(session, fields);
}

/** The holder's names, without those that it lacks. */
export function viewHolder({ user, host, project, via, label }: HolderIdentity): HolderView {
  return { user, host, ...(project && { project }), ...(via !== undefined && { via }), ...(label && { label }) };
}
