import { sha256Hex } from '@lic/core';

/** Identifies the text of a policy. It is `none` if there is no policy. */
export const revisionOf = (text: string | undefined): string =>
  text === undefined ? 'none' : sha256Hex(text).slice(0, 12);

/** Hashes a policy once, however often its revision is asked for. */
export class KeptRevision {
  #last: { readonly text: string | undefined; readonly revision: string } | undefined;

  of(text: string | undefined): string {
    if (this.#last === undefined || this.#last.text !== text) this.#last = { text, revision: revisionOf(text) };
    return this.#last.revision;
  }
}
