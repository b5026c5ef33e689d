import { npmTool } from './installer.mjs';

/** The npm registry to which the test of a release publishes. Later versions need Node 22. */
export const verdaccio = npmTool('verdaccio', ['verdaccio@6.8.0']);
