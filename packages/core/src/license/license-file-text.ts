import { type License, licenseLimits } from './license.ts';

/**
 * The text of a license file: indented JSON. If that would exceed the size that clients read, each feature is on one
 * line. The signature does not cover white space.
 */
export function licenseFileText(license: License): string {
  const indented = `${JSON.stringify(license, null, 2)}\n`;
  if (new TextEncoder().encode(indented).length <= licenseLimits.textBytesMax) return indented;
  const lines = license.features.map((feature) => JSON.stringify(feature)).join(',\n');
  const frame = JSON.stringify({ ...license, features: [] }, null, 2);
  return `${frame.replace('\n  "features": []', () => `\n  "features": [\n${lines}\n  ]`)}\n`;
}
