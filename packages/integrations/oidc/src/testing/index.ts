// What the tests of other packages use. It is not published.

export { startScriptedProvider } from './scripted-provider.ts';
