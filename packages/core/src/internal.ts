// Code that only lic's own packages use. It may change in any version.
export { builtInFacts } from './license/servers/host-id.ts';
export { startText } from './license/validity.ts';
export { contentOf, jsonSchemaOf, type Operation, openApiDocument } from './schema/openapi.ts';
