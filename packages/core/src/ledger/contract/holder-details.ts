import type { HolderView } from './views.ts';

export type HolderDetails = Pick<HolderView, 'project' | 'via' | 'label'>;

/** What a view or a record says about its holder, besides the user and the host. */
export function holderDetailsOf({ project, via, label }: HolderDetails): HolderDetails {
  return { ...(project && { project }), ...(via && { via }), ...(label && { label }) };
}
