import type { HolderDetails } from '@lic/core/internal/ledger';

/** What a request has said about its holder, besides the user. */
export function holderNotes({ project, via, label }: HolderDetails): string[] {
  return Object.entries({ via, project, label }).flatMap(([name, text]) => (text ? `${name} ${text}` : []));
}
