import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { manifestOf } from '../workspace/packages.mjs';
import { root } from '../workspace/process.mjs';
import { archiveSources } from './client-archive.mjs';
import { write } from './files.mjs';

export const chartManifest = join(root, 'packaging/helm/lic/Chart.yaml');

/** Helm installs from this archive. It is no `.tgz`, so that `npm install *.tgz` skips it. @param {string} directory */
export const packChart = async (directory) => [
  await archiveSources(dirname(chartManifest), join(directory, `lic-chart-${manifestOf(root).version}`), ['LICENSE']),
];

/** Matches the chart's own version, and the default tag of its image. */
export const chartVersions = /(?<=^(?:version|appVersion): ).+/gm;

/** @param {string} version */
export const setChartVersion = (version) =>
  write(chartManifest, readFileSync(chartManifest, 'utf8').replaceAll(chartVersions, version));
