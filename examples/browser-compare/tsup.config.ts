import { preset } from '../../tooling/bundling/tsup.ts';

export default [
  preset({ entry: ['src/main.ts'] }),
  // The browser loads one bundle with all imports.
  preset({ entry: ['src/page.ts'], platform: 'browser', noExternal: [/./], minify: true }),
];
