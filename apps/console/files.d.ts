/** The files of the console by their path, each with its media type. tooling/bundling/bundle-console.mjs makes them. */
export declare const consoleFiles: Readonly<Record<string, { readonly type: string; readonly text: string }>>;
