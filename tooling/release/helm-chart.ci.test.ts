import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { helm } from '../ci/conda-programs.mjs';
import { root } from '../workspace/process.mjs';
import { write } from './files.mjs';
import { chartManifest, packChart } from './helm-chart.mjs';

it("with the values of the Kubernetes page, the release's chart renders as that of a clone", async ({ skip }) => {
  skip(helm.missing() !== '', helm.missing());
  await using directory = await TemporaryDirectory.make();
  const page = readFileSync(join(root, 'docs/run/kubernetes.md'), 'utf8');
  write(directory.at('values.yaml'), /```yaml.*?\n(.*?)```/s.exec(page)?.[1] ?? '');
  const render = (chart: string) => outputOf([helm.path, 'template', 'lic', chart, '-f', directory.at('values.yaml')]);
  const [archive = ''] = await packChart(directory.path);
  expect(await render(archive)).toBe(await render(dirname(chartManifest)));
});
