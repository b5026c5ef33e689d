import { plain } from '@lic/interfaces/internal';
import { route, setParameters } from '../../page/route.ts';
import { Choice } from '../../parts/choice.tsx';

/** One way in which a feature is licensed: a version with its own seats, or with those of a suite or of tokens. */
interface Variant {
  readonly version: string;
  readonly pool?: string | { readonly feature: string };
}

/** The parameters of a URL that choose the variant. */
export const variantParameters = ({ version, pool }: Variant) => ({
  version,
  pool: typeof pool === 'object' ? pool.feature : pool,
});

/** The variant that the URL names, or else the first. */
export function chosenVariant<One extends Variant>(variants: readonly One[]): One | undefined {
  const { version, pool } = route.value.parameters;
  const same = variants.filter((one) => one.version === version);
  return same.find((one) => variantParameters(one).pool === pool) ?? same[0] ?? variants[0];
}

function nameOf(variant: Variant): string {
  const { version, pool } = variantParameters(variant);
  return plain(`Version ${version}${pool === undefined ? '' : ` from ${pool}`}`);
}

/** Shows nothing if there is no choice. */
export function VariantChoice({ variants }: { readonly variants: readonly Variant[] }) {
  const byName = new Map(variants.map((one) => [nameOf(one), one]));
  if (byName.size < 2) return null;
  return (
    <Choice
      label="Version"
      options={[...byName.keys()].map((name) => [name, name] as const)}
      chosen={nameOf(chosenVariant(variants)!)}
      onChoose={(name) => setParameters(variantParameters(byName.get(name)!))}
    />
  );
}
