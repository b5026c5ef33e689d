import type { ComponentChildren } from 'preact';
import { useErrorBoundary } from 'preact/hooks';
import { Callout, type Parent } from './blocks.tsx';

/** Shows `failure` in place of children that throw, so that the rest of the page keeps working. */
export function Contained({ failure, children }: Parent & { readonly failure: ComponentChildren }) {
  const error: unknown = useErrorBoundary((thrown) => reportError(thrown))[0];
  if (error === undefined) return <>{children}</>;
  return (
    <Callout tone="critical" isAlert>
      {failure}
    </Callout>
  );
}
