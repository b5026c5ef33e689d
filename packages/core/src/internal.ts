// Code that only lic's own packages use. It may change in any version.
export { contentOf, jsonSchemaOf, type Operation, openApiDocument } from './schema/openapi.ts';
