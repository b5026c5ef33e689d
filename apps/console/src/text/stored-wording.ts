// The usage record stores some facts only as sentences, and the advice of notices is written for the command line. This
// is the one file of the console that matches our own wording.

/** Rewords a server's advice to run `lic license add`, since the console takes license files itself. */
export const withUploadAdvice = (advice: string): string =>
  advice
    .replace('with `lic license add FILE`', 'by dropping its file on this page')
    .replace('with `lic license add`', 'by dropping its file on this page')
    .replace('Run `lic license add` then', 'Load it then');

/** Whether the author of an action in the usage record is a server's own token. */
export const isServerToken = (by: string): boolean => by.startsWith('admin.token of ');
