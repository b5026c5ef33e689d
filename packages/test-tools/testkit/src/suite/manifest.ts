import { expect } from './expect.ts';
import type { Cases } from './promise.ts';

/**
 * An implementation's optional capabilities: `true` enables the cases that need one, `false` omits them. The manifest
 * must match the implementation exactly.
 */
export type CapabilityManifest<Capability extends string = string> = Readonly<Record<Capability, boolean>>;

/** Probes that detect each capability, independently of the manifest. */
export type CapabilityProbes<Capability extends string> = Readonly<Record<Capability, () => Promise<boolean>>>;

const manifestPromise = 'The manifest must match the implementation exactly.';

/**
 * Freezes the manifest and declares a case for each capability. The case fails if the capability is declared but
 * missing, or present but not declared.
 */
export function manifestCases<Capability extends string>(
  { describe, it }: Cases,
  capabilities: CapabilityManifest<Capability>,
  probes: CapabilityProbes<Capability>,
): void {
  Object.freeze(capabilities);
  const names = Object.keys(probes).sort(byText) as Capability[];
  describe('capabilities', () => {
    it('are all named', manifestPromise, async () => {
      await Promise.resolve();
      expect(Object.keys(capabilities).sort(byText)).toEqual(names);
    });
    for (const name of names)
      it(`${name}: ${capabilities[name]}`, manifestPromise, async () =>
        expect(said(await probes[name]())).toBe(said(capabilities[name])),
      );
  });
}

function said(isThere: boolean): string {
  return isThere ? 'there' : 'missing';
}

function byText(a: string, b: string): number {
  return a < b ? -1 : 1;
}
