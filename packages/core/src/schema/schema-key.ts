/** The content of a hand-written file without the key `$schema`, which only tells an editor where its JSON Schema is. */
export function withoutSchemaKey(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || !('$schema' in value)) return value;
  const { $schema: _location, ...others } = value;
  return others;
}
