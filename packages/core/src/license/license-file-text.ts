import type { License } from './license.ts';

/** The longest license that is indented throughout. Indentation takes a third of the size that licenses may have. */
const indentedCharsMax = 65_536;

/**
 * The text of a license file: indented JSON. A large license has each feature on one line. The signature
 * does not cover white space.
 */
export function licenseFileText(license: License): string {
  const indented = `${JSON.stringify(license, null, 2)}\n`;
  if (indented.length <= indentedCharsMax) return indented;
  const lines = license.features.map((feature) => JSON.stringify(feature)).join(',\n');
  const frame = JSON.stringify({ ...license, features: [] }, null, 2);
  return `${frame.replace('\n  "features": []', () => `\n  "features": [\n${lines}\n  ]`)}\n`;
}
