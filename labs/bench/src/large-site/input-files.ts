import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Terms } from '@lic/core';
import type { SiteSize } from './site-size.ts';
import { featureName, groupName, membersOf, ruledFeatures, rulesOfFeature } from './site-terms.ts';

interface Inputs {
  readonly size: SiteSize;
  readonly terms: Terms;
  readonly policy: string;
}

/** Writes the files that commands take: the terms, the policy, and their equivalents for FlexNet. */
export async function writeInputFiles(directory: string, { size, terms, policy }: Inputs): Promise<void> {
  const files = {
    'terms.json': JSON.stringify(terms),
    'policy.yaml': policy,
    'flexnet.lic': flexnetLicense(terms),
    'flexnet.opt': flexnetOptions(size),
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(directory, name), text);
}

function flexnetLicense({ features }: Terms): string {
  const lines = features.map(
    ({ name, version, count }) => `INCREMENT ${name} acme ${version} permanent ${count} SIGN=0`,
  );
  return ['SERVER primary 001122334455 27000', 'VENDOR acme', ...lines, ''].join('\n');
}

function flexnetOptions(size: SiteSize): string {
  const groups = Array.from(
    { length: size.groups },
    (_, group) => `GROUP ${groupName(group)} ${membersOf(size, group).join(' ')}`,
  );
  const rules = Array.from({ length: ruledFeatures(size) }, (_, index) => {
    const { limited, excluded } = rulesOfFeature(size, index);
    return `MAX 50 ${featureName(index)} GROUP ${limited}\nEXCLUDE ${featureName(index)} GROUP ${excluded}`;
  });
  return [...groups, ...rules, ''].join('\n');
}
