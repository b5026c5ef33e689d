import { effect } from '@preact/signals';
import { connection, home } from './connection.ts';
import { Drafts } from './drafts.ts';
import { droppedFiles } from './dropped-files.ts';
import { isSigningIn } from './sign-in.ts';
import { stored } from './stored.ts';
import { warnBeforeLeaving } from './use-leave-warning.ts';

/** They survive a reload, and the visit to an identity provider. */
export const drafts = new Drafts((author) => stored('sessionStorage', `lic.drafts ${home} ${author}`));

const keptAuthor = stored('sessionStorage', `lic.author ${home}`);

/** Makes the person who is signed in the author of drafts. Call it once the connection has its first token. */
export function followAuthor(): void {
  const { author } = drafts;
  author.value = keptAuthor.read();
  connection.session.subscribe((session) => {
    author.value = session?.me.name ?? author.peek();
  });
  connection.token.subscribe((token) => {
    if (token !== undefined) return;
    author.value = undefined;
    droppedFiles.value = [];
  });
  author.subscribe(keptAuthor.write);
  // A page can't tell whether it is reloaded or closed, and closing it loses the draft on any view.
  effect(() => (drafts.own.value.policy !== undefined && !isSigningIn.value ? warnBeforeLeaving() : undefined));
  // A sign-in leaves the page too.
  effect(() => (drafts.unstored.value.length > 0 ? warnBeforeLeaving() : undefined));
}

/** Whether the secret that has worked in this tab is now refused, for no reason that another server would lack. */
export function hasLostAccess(): boolean {
  const session = connection.session.value;
  const name = drafts.author.value;
  if (session?.isTokenRefused !== true || session.whyClosed !== undefined || name === undefined) return false;
  // An `admin.token` is valid on one server only, and a restarted server knows no administrators without a quorum.
  return session.me.hosted !== undefined || (name !== 'admin.token' && connection.status.value?.quorum === true);
}
