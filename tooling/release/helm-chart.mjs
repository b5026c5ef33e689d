import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../process.mjs';
import { write } from './files.mjs';

export const chartManifest = join(root, 'packaging/helm/lic/Chart.yaml');

/** Matches the chart's own version, and the default tag of its image. */
export const chartVersions = /(?<=^(?:version|appVersion): ).+/gm;

/** @param {string} version */
export const setChartVersion = (version) =>
  write(chartManifest, readFileSync(chartManifest, 'utf8').replaceAll(chartVersions, version));
