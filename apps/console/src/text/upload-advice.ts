/** Rewords a server's advice to run `lic license add`, since the console takes license files itself. */
export const withUploadAdvice = (advice: string): string =>
  advice
    .replace('with `lic license add FILE`', 'by dropping its file on this page')
    .replace('with `lic license add`', 'by dropping its file on this page')
    .replace('Run `lic license add` then', 'Load it then');
