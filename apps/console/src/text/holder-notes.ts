import type { HolderView } from '@lic/core';

/** What a request has said about its holder, besides the user. */
export function holderNotes({ project, via, label }: Pick<HolderView, 'project' | 'via' | 'label'>): string[] {
  return Object.entries({ via, project, label }).flatMap(([name, text]) => (text ? `${name} ${text}` : []));
}
