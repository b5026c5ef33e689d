import { plain } from '@lic/runtime/internal/text';
import { setParameters } from '../../page/route.ts';
import { Choice } from '../../parts/choice.tsx';
import { newestFirst, type Versioned, variantOf, variantText } from './variants.ts';

interface VariantChoiceProps {
  readonly variants: readonly Versioned[];
  readonly chosen: Versioned;
}

/** Shows nothing if there is no choice. */
export function VariantChoice({ variants, chosen }: VariantChoiceProps) {
  const byText = new Map(newestFirst(variants).map((one) => [variantText(one), one]));
  if (byText.size < 2) return null;
  return (
    <Choice
      label="Version"
      options={[...byText.keys()].map((text) => [text, plain(`Version ${text}`)] as const)}
      chosen={variantText(chosen)}
      onChoose={(text) => setParameters(variantOf(byText.get(text)!))}
    />
  );
}
