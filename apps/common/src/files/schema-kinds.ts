/** The kinds of hand-written files that have a JSON Schema. */
export const schemaKinds = ['config', 'policy', 'terms', 'catalog'] as const;
export type SchemaKind = (typeof schemaKinds)[number];
